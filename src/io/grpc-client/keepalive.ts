// Sends keepalive pings as grpc-go's client does (internal/transport/http2_client.go): by default
// only while calls are open, only after a period of silence, and never more often than servers
// allow.
import type { After, Cancel } from "./timers.ts";

export interface KeepaliveTimes {
  /** Silence before a ping is sent. */
  readonly timeMs: number;
  /** Silence after a ping before the connection is closed. */
  readonly timeoutMs: number;
  /** Pings also while no call is open. */
  readonly withoutCalls?: boolean;
}

/**
 * Servers close connections that ping more often (ENHANCE_YOUR_CALM). grpc-go enforces the same
 * minimum.
 */
const pingIntervalMsMin = 10_000;

interface KeepaliveHost {
  readonly after: After;
  /** Returns a counter of received data. Any change shows that the server is alive. */
  readonly received: () => number;
  readonly hasCalls: () => boolean;
  readonly ping: () => void;
  readonly lost: () => void;
}

export interface Keepalive {
  /** Pings at once if the connection has been silent without calls. */
  readonly callBegan: () => void;
  readonly cancel: Cancel;
}

/** Runs until it is cancelled. */
export function keepAlive(times: KeepaliveTimes, host: KeepaliveHost): Keepalive {
  const intervalMs = Math.max(times.timeMs, pingIntervalMsMin);
  let seen = host.received();
  let cancel: Cancel;
  const isAlive = (): boolean => {
    const now = host.received();
    const isNew = now !== seen;
    seen = now;
    return isNew;
  };
  let isDormant = false;
  const check = (): void => {
    if (isAlive()) return watch();
    isDormant = times.withoutCalls !== true && !host.hasCalls();
    if (isDormant) return;
    host.ping();
    cancel = host.after(times.timeoutMs, () => (isAlive() ? watch() : host.lost()));
  };
  const watch = (): void => {
    isDormant = false;
    cancel = host.after(intervalMs, check);
  };
  watch();
  return {
    callBegan: () => {
      if (isDormant) check();
    },
    cancel: () => cancel(),
  };
}
