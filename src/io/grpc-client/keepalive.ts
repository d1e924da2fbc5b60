// Pings as grpc-go's client sends them (internal/transport/http2_client.go): only while calls are open,
// only after silence, and never more often than servers allow.
import type { After, Cancel } from "./timers.ts";

export interface KeepaliveTimes {
  /** Silence before a ping is sent. */
  readonly timeMs: number;
  /** Silence after a ping before the connection is closed. */
  readonly timeoutMs: number;
}

/** Servers end connections that ping more often (ENHANCE_YOUR_CALM); grpc-go raises shorter times, too. */
const pingIntervalMsMin = 10_000;

export interface KeepaliveHost {
  readonly after: After;
  /** Counts what has come in; any change is a sign of life. */
  readonly received: () => number;
  readonly hasCalls: () => boolean;
  readonly ping: () => void;
  readonly lost: () => void;
}

/** Runs until it is cancelled. */
export function keepAlive(times: KeepaliveTimes, host: KeepaliveHost): Cancel {
  const intervalMs = Math.max(times.timeMs, pingIntervalMsMin);
  let seen = host.received();
  let cancel: Cancel;
  const isAlive = (): boolean => {
    const now = host.received();
    const isNew = now !== seen;
    seen = now;
    return isNew;
  };
  const watch = (): void => {
    cancel = host.after(intervalMs, () => {
      if (isAlive() || !host.hasCalls()) return watch();
      host.ping();
      cancel = host.after(times.timeoutMs, () => (isAlive() ? watch() : host.lost()));
    });
  };
  watch();
  return () => cancel();
}
