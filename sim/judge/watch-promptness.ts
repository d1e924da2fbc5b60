// Checks watch latency in a healthy cluster. Events must arrive promptly (W14), and idle watches
// that asked for progress notifications must get them on time (W13).
import type { Loop } from "../loop.ts";
import { hold } from "./violation.ts";
import type { WatchClient } from "../load/watch-client.ts";

/** What etcd's documents expect of a healthy cluster. */
const promptMs = 10;
const progressSlackMs = 500;
/** A clock may still run at half speed when no other fault is active. */
const slowestClock = 2;

interface Pace {
  readonly loop: Loop;
  readonly intervalMs: number;
  readonly heartbeatMs: number;
}

/** Call this periodically for a client whose member is healthy. */
export function checkPromptness(
  watcher: WatchClient,
  wellSinceMs: number,
  { loop, intervalMs, heartbeatMs }: Pace,
): void {
  const nowMs = loop.nowUs / 1000;
  if (!watcher.reads(nowMs)) return;
  const silent = watcher.silentSince(wellSinceMs);
  // Notifications can be two intervals apart if an event was sent in the first. An interval has up
  // to 10% jitter, and ends only at the member's next turn.
  const longestMs = slowestClock * (1.1 * Math.max(100, intervalMs) + heartbeatMs);
  const waitMsMax = 2 * longestMs + progressSlackMs;
  hold(
    silent === undefined || nowMs - silent <= waitMsMax,
    "W13 progress on idle",
    () => `${watcher.name} has heard nothing since ${silent} ms`,
  );
  const owed = watcher.owed;
  if (owed === undefined) return;
  const { member } = watcher;
  loop.after(promptMs * 1000, undefined, "prompt", () => {
    const isSame = watcher.member === member && watcher.reads(loop.nowUs / 1000);
    hold(
      !isSame || watcher.owed !== owed,
      "W14 events come promptly",
      () => `${owed} for ${promptMs} ms`,
    );
  });
}
