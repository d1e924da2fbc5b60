// The retry policy for background work: views, watches, locks, elections and registrations. Every
// failure is retried, with two exceptions. One is a closed client. The other is an error from the
// list below, which points to a mistake by the caller, if it occurs before the work has started.
import { Code, errors, watchCancelReasons } from "../core/errors/index.ts";
import {
  abortScope,
  CallError,
  exponentialBackoffMs,
  isClosed,
  isStaleToken,
  sleep,
  type Wire,
} from "./wire/index.ts";

const backoff = { minMs: 100, maxMs: 2000 };
/** A rejection that persists this long probably needs an operator, so it causes a warning. */
const warnAfterMs = 10_000;
const warningIntervalMs = 60_000;

const mistakes: ReadonlySet<string> = new Set([
  // Wrong credentials or missing permissions.
  errors.authFailed().message,
  errors.noPasswordUser().message,
  errors.passwordTooLong().message,
  errors.permissionDenied().message,
  // An invalid request. Go's proxy rejects an empty range with an empty reason.
  errors.emptyKey().message,
  errors.requestTooLarge().message,
  errors.leaseTTLTooLarge().message,
  watchCancelReasons.emptyRange,
  "",
  // A full database, which accepts no writes until an operator acts.
  errors.noSpace().message,
]);

/**
 * Codes that indicate a rejection by a proxy in front of the cluster, or by a server that is not
 * etcd.
 */
const mistakeCodes: ReadonlySet<number> = new Set([
  Code.Unauthenticated,
  Code.PermissionDenied,
  Code.Unimplemented,
]);

const isMistake = ({ code, message }: CallError): boolean =>
  mistakes.has(message) ||
  mistakeCodes.has(code) ||
  isStaleToken(message) ||
  message.includes("larger than max");

/** When each client has last warned. */
const warnedMs = new WeakMap<Wire, number>();

export interface RetryOptions {
  readonly signal: AbortSignal | undefined;
  /** Returns true for an error that the caller handles itself, such as an expired lease. */
  readonly isHandled?: (error: CallError) => boolean;
}

/** Tracks the failures of one piece of background work, and decides whether to retry. */
export class Retries {
  /** The owner sets this once the work has shown that its request and its permissions are right. */
  hasStarted = false;
  /** The last failure. Undefined after a success. */
  error: CallError | undefined;
  readonly #wire: Wire;
  readonly #onFailure: ((error: CallError) => void) | undefined;
  /** When the cluster began to reject the work, or Infinity once that has been reported. */
  #refusedMs: number | undefined;

  constructor(wire: Wire, onFailure?: (error: CallError) => void) {
    this.#wire = wire;
    this.#onFailure = onFailure;
  }

  /** Why the work is not current: its last failure, or else the state of the connections. */
  get reason(): CallError {
    const text = this.#wire.statuses.findLast(({ error }) => error !== undefined)?.error;
    return this.error ?? new CallError(Code.Unavailable, text ?? "waiting for a member to respond");
  }

  /** Records a failure. Returns true if the work should be retried. */
  shouldRetry(error: unknown): error is CallError {
    if (!(error instanceof CallError) || isClosed(error)) return false;
    const isOutage = this.#wire.isOutage(error);
    if (!this.hasStarted && !isOutage && isMistake(error)) return false;
    this.error = error;
    if (!isOutage) this.#warnIfLasting(error);
    this.#onFailure?.(error);
    return true;
  }

  succeeded(): void {
    this.error = undefined;
    this.#refusedMs = undefined;
  }

  /** Call it if the owner has warned of the current failure, so that there is no second warning. */
  suppressWarning(): void {
    this.#refusedMs = Infinity;
  }

  /** The pause after this many failures in a row. */
  pauseMs(failures: number): number {
    return exponentialBackoffMs(failures, backoff, this.#wire.host.random);
  }

  /** Runs `attempt` until it succeeds, fails permanently, or the signal aborts. */
  async run<Result>(
    attempt: () => Promise<Result>,
    { signal, isHandled }: RetryOptions,
  ): Promise<Result> {
    const { host, closed } = this.#wire;
    for (let failures = 0; ; failures++) {
      try {
        const result = await attempt();
        this.succeeded();
        return result;
      } catch (error) {
        if (signal?.aborted === true) throw error;
        if (error instanceof CallError && isHandled?.(error) === true) throw error;
        if (!this.shouldRetry(error)) throw error;
      }
      using pause = abortScope(host, [signal, closed]);
      await sleep(host, this.pauseMs(failures), pause.signal);
    }
  }

  #warnIfLasting({ message }: CallError): void {
    const nowMs = this.#wire.host.nowMs();
    this.#refusedMs ??= nowMs;
    if (nowMs - this.#refusedMs < warnAfterMs) return;
    this.#refusedMs = Infinity;
    if (nowMs - (warnedMs.get(this.#wire) ?? -Infinity) < warningIntervalMs) return;
    warnedMs.set(this.#wire, nowMs);
    process.emitWarning(
      `the etcd client keeps retrying a background request that is being rejected: ${message}`,
      {
        code: "QUORATE_STILL_REFUSED",
      },
    );
  }
}
