// Gives up on a full connection only when its peer takes no more bytes. On a narrow link, a drain can take minutes.
import type { Cancel, Clock } from "../host/index.ts";

const progressPollMs = 500;

export interface StallOptions {
  readonly timeoutMs: number;
  /** A connection without `sendProgress` stalls after the timeout. */
  readonly connection: { sendProgress?(): number };
  readonly onProgress?: () => void;
  readonly onStall: () => void;
}

/** Calls `onStall` once the connection has moved nothing for the whole timeout. */
export function stallTimer(clock: Clock, options: StallOptions): Cancel {
  const { timeoutMs, connection, onProgress, onStall } = options;
  let cancel: Cancel;
  const wait = (leftMs: number, progress: number | undefined): void => {
    const waitMs = progress === undefined ? leftMs : Math.min(leftMs, progressPollMs);
    cancel = clock.after(waitMs, () => {
      const now = connection.sendProgress?.();
      if (now === progress) return leftMs > waitMs ? wait(leftMs - waitMs, now) : onStall();
      onProgress?.();
      wait(timeoutMs, now);
    });
  };
  // Most writes drain at once, so the first look comes later.
  wait(timeoutMs, connection.sendProgress === undefined ? undefined : 0);
  return () => cancel();
}
