// The one rule for the failures of views, watches, locks, elections and registrations: they are retried.
// The exceptions are a closed client, and the mistakes below while the work has not yet started.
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
/** A refusal that lasts this long needs somebody to act, so it causes a warning. */
const warnAfterMs = 10_000;
const warningIntervalMs = 60_000;

const mistakes: ReadonlySet<string> = new Set([
  // The user, or what the user may do.
  errors.authFailed().message,
  errors.noPasswordUser().message,
  errors.passwordTooLong().message,
  errors.permissionDenied().message,
  // The request. Go's proxy refuses an empty range without a reason.
  errors.emptyKey().message,
  errors.requestTooLarge().message,
  errors.leaseTTLTooLarge().message,
  watchCancelReasons.emptyRange,
  "",
  // A database that takes no writes until an operator acts.
  errors.noSpace().message,
]);

/** A refusal by something in front of the cluster, or by a server that is no etcd. */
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
  /** True for an error that the caller handles itself, such as a lease that has ended. */
  readonly isHandled?: (error: CallError) => boolean;
}

/** The failures of one piece of background work. */
export class Retries {
  /** The owner sets this once the work has shown that its request and its permissions are right. */
  hasStarted = false;
  /** The last failure. Undefined after a success. */
  error: CallError | undefined;
  readonly #wire: Wire;
  readonly #onFailure: ((error: CallError) => void) | undefined;
  /** When the cluster began to refuse the work. Infinity once that was reported. */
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

  /** Notes a failure. Returns false if it is final. */
  allow(error: unknown): error is CallError {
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

  /** The pause after this many failures in a row. */
  pauseMs(failures: number): number {
    return exponentialBackoffMs(failures, backoff, this.#wire.host.random);
  }

  /** Runs `attempt` until it succeeds, fails for good, or the signal aborts. */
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
        if (!this.allow(error)) throw error;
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
