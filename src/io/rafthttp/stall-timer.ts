// Times out a blocked connection only if its peer stops accepting bytes. Waiting for a drain is not
// a good test, because on a slow link a drain can take minutes.
import type { Cancel, Clock } from "../host/index.ts";

const progressPollMs = 500;

export interface StallOptions {
  readonly timeoutMs: number;
  /** A connection without `sendProgress` stalls after the timeout. */
  readonly connection: { sendProgress?(): number };
  readonly onProgress?: () => void;
  readonly onStall: () => void;
}

/** Calls `onStall` once the connection has made no progress for the whole timeout. */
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
  // Most writes drain at once, so the progress is not read until the first poll.
  wait(timeoutMs, connection.sendProgress === undefined ? undefined : 0);
  return () => cancel();
}
