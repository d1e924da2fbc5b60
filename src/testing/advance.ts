// Advances the time of a test's members, and waits for the effects. Leases are aged by the whole
// duration at once, shortly before the end. Otherwise a waiter could acquire a lock in the middle
// of an advance, and lose it again before the advance is over.
import { type Duration, millisecondsOf } from "./duration.ts";
import type { TestMember } from "./test-member.ts";
import type { VirtualClock } from "./virtual-clock.ts";

/** The largest step. A leader treats half a second as a stall and would extend its leases. */
const stepMsMax = 250;
/**
 * Steps are more realistic than a jump, so they are used up to these durations, which they cover
 * quickly.
 */
const steppedMsMax = { alone: 2 * 3_600_000, cluster: 40_000 };
/** Steps run for this long before a jump, so that a pending election can finish. */
const firstStepsMs = 6000;
/** The last steps let the leader revoke the expired leases. */
const lastStepsMs = 2000;
/** Expired leases are revoked in batches, and a member is idle for a moment between two of them. */
const idleTurnsMin = 4;

/** `turn` lets the members run and exchange messages once. */
export async function advance(
  { clock, members }: { readonly clock: VirtualClock; readonly members: readonly TestMember[] },
  duration: Duration,
  turn: () => Promise<void>,
): Promise<void> {
  const ms = millisecondsOf(duration);
  const isAlone = members.length === 1;
  const isIdle = (): boolean => members.every((member) => member.isIdle);
  const untilIdle = async (): Promise<void> => {
    for (let turns = 0; turns < idleTurnsMin; turns = isIdle() ? turns + 1 : 0) await turn();
  };
  const ageLeases = (byMs: number): void => {
    for (const member of members) member.ageLeases(byMs);
  };
  const step = async (forMs: number): Promise<void> => {
    for (let leftMs = forMs; leftMs > 0; leftMs -= stepMsMax) {
      const stepMs = Math.min(stepMsMax, leftMs);
      ageLeases(-stepMs);
      clock.step(stepMs);
      // A member alone has no heartbeats to exchange.
      if (!isAlone) await turn();
      else if (!isIdle()) await untilIdle();
    }
  };
  // Periodic compaction reads the monotonic time, which a jump does not move.
  const compacts = members.some(
    ({ options: { flags } }) =>
      "auto-compaction-retention" in flags || "quorate-history-retention" in flags,
  );
  const mayJump = !compacts && ms > (isAlone ? steppedMsMax.alone : steppedMsMax.cluster);
  const lastMs = Math.min(ms, lastStepsMs);
  await step(mayJump ? firstStepsMs : ms - lastMs);
  if (mayJump) clock.jump(ms - firstStepsMs - lastMs);
  ageLeases(ms);
  await step(lastMs);
  await untilIdle();
}
