// What all parts of a client share: the wire, the watch and lease streams, and the default timeout.
import { traceCall } from "./diagnostics.ts";
import { LeaseKeeper } from "./lease/keeper.ts";
import { type CallOptions, callRules, checkOptions } from "./options.ts";
import type { Retries, RetryOptions } from "./retries.ts";
import { ClientWatchHub } from "./watch/hub.ts";
import {
  abortScope,
  type ClientHost,
  sleep,
  type UnaryMethod,
  type Wire,
  type WireCallOptions,
} from "./wire/index.ts";

export class Session {
  readonly wire: Wire;
  readonly host: ClientHost;
  readonly watches: ClientWatchHub;
  readonly leases: LeaseKeeper;
  /** The timeout of calls that set none. */
  readonly timeoutMs: number;

  constructor(wire: Wire, timeoutMs: number) {
    this.wire = wire;
    this.host = wire.host;
    this.watches = new ClientWatchHub(wire);
    this.leases = new LeaseKeeper(wire);
    this.timeoutMs = timeoutMs;
  }

  /** Checks a user's options, and makes the call. */
  async call<Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Partial<Request>,
    options: CallOptions = {},
  ): Promise<Response> {
    checkOptions(method.path.slice(method.path.lastIndexOf("/") + 1), options, callRules);
    return await this.send(method, request, options);
  }

  /** Makes a call whose options were checked. */
  send<Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Partial<Request>,
    { signal, endpoint, idempotent, timeoutMs }: WireCallOptions,
    // Separate from the options, which may be a user's object that has fields with these names.
    own: Pick<WireCallOptions, "metadata" | "onUnknownOutcome" | "receiveBytesMax"> = {},
  ): Promise<Response> {
    const options = { ...own, signal, endpoint, idempotent, timeoutMs: this.limitOf(timeoutMs) };
    return traceCall(method.path, () => this.wire.call(method, request, options));
  }

  /** Makes a call that is safe to repeat, until it succeeds, fails permanently or is aborted. */
  retry<Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Partial<Request>,
    options: { readonly retries: Retries } & RetryOptions &
      Pick<WireCallOptions, "onUnknownOutcome">,
  ): Promise<Response> {
    const { retries, signal, onUnknownOutcome } = options;
    const attempt = () =>
      this.send(method, request, { signal, ...unlimited }, { onUnknownOutcome });
    return retries.run(attempt, options);
  }

  /** Converts a call's timeout to the wire's form, in which undefined means none. */
  limitOf(timeoutMs = this.timeoutMs): number | undefined {
    return timeoutMs === Infinity ? undefined : timeoutMs;
  }

  /** Returns a signal that aborts with one of these, at the timeout, or when the client is closed. */
  abortScope(signals: readonly (AbortSignal | undefined)[], timeoutMs?: number) {
    return abortScope(this.host, [...signals, this.wire.closed], timeoutMs);
  }

  /** Resolves after `ms`, or at once when the signal aborts or the client is closed. */
  async sleep(ms: number, signal: AbortSignal | undefined): Promise<void> {
    using scope = this.abortScope([signal]);
    await sleep(this.host, ms, scope.signal);
  }
}

/** The options of a call that is safe to repeat and has no timeout. */
export const unlimited = { timeoutMs: Infinity, idempotent: true } as const;

/**
 * Disables retries for a write that clientv3 retries although a delayed attempt can do harm. Like a
 * put, it is then retried only if no member can have seen it, or if the caller passed `idempotent`.
 */
export const sentOnce = <Request, Response>(
  method: UnaryMethod<Request, Response>,
): UnaryMethod<Request, Response> => ({ ...method, isRepeatable: false });
