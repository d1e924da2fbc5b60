// What all parts of a client share: the wire, its time, and the limits that calls have by themselves.
import { LeaseKeeper } from "./lease/keeper.ts";
import { WatchHub } from "./watch/hub.ts";
import type { WireCallOptions, ClientHost, UnaryMethod, Wire } from "./wire/index.ts";

/** How long a call may take, and what ends it before. */
export interface CallOptions {
  /** An abort ends the call with `Canceled`; its reason is the error's cause. */
  readonly signal?: AbortSignal | undefined;
  /** Default: the client's timeout. Infinity disables it. */
  readonly timeoutMs?: number | undefined;
  /**
   * Marks a write as safe to repeat, so it is retried when its outcome is unknown. Reads are always
   * retried.
   */
  readonly idempotent?: boolean | undefined;
}

/** CallOptions for a call that runs until it succeeds or is aborted. */
export const retryUntilAborted = (signal: AbortSignal | undefined): CallOptions => ({
  signal,
  timeoutMs: Infinity,
  idempotent: true,
});

export class Session {
  readonly wire: Wire;
  readonly host: ClientHost;
  readonly watches: WatchHub;
  readonly leases: LeaseKeeper;
  /** For calls that name no limit. */
  readonly timeoutMs: number;

  constructor(wire: Wire, timeoutMs: number) {
    this.wire = wire;
    this.host = wire.host;
    this.watches = new WatchHub(this);
    this.leases = new LeaseKeeper(this);
    this.timeoutMs = timeoutMs;
  }

  call<Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Partial<Request>,
    limits: CallOptions & WireCallOptions = {},
  ): Promise<Response> {
    const { signal, endpoint, metadata, timeoutMs = this.timeoutMs } = limits;
    const wanted = limits.idempotent === true ? { ...method, isRepeatable: true } : method;
    return this.wire.call(wanted, request, {
      signal,
      endpoint,
      metadata,
      timeoutMs: timeoutMs === Infinity ? undefined : timeoutMs,
    });
  }

  close(): void {
    this.leases.close();
    this.wire.close();
  }

  /** Combines signals and a timeout into one signal. `end` clears the timer. */
  limit(
    signals: readonly (AbortSignal | undefined)[],
    timeoutMs: number | undefined,
  ): { readonly signal: AbortSignal; readonly end: () => void } {
    const own = new AbortController();
    const given = signals.filter((signal) => signal !== undefined);
    const late = new DOMException("The operation was aborted due to timeout", "TimeoutError");
    const end =
      timeoutMs === undefined || timeoutMs === Infinity
        ? () => {}
        : this.host.after(timeoutMs, () => own.abort(late));
    return { signal: AbortSignal.any([own.signal, ...given]), end };
  }

  /** Resolves after `ms`, or at once when the signal aborts. */
  pause(ms: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const done = (): void => {
        cancel();
        signal.removeEventListener("abort", done);
        resolve();
      };
      const cancel = this.host.after(ms, done);
      signal.addEventListener("abort", done);
      if (signal.aborted) done();
    });
  }
}
