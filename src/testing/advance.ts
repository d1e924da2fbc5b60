// Moves the time of a test's members on, and waits for what follows from it.
import { type Duration, millisecondsOf } from "./duration.ts";
import type { TestMember } from "./test-member.ts";
import type { VirtualClock } from "./virtual-clock.ts";

/** Expired leases are revoked in batches, and a member is idle for a moment between two of them. */
const idleTurnsMin = 4;

/** Steps are the more faithful way, so they are taken for as long as they are quick. */
const steppedMsMax = { alone: 2 * 3_600_000, cluster: 40_000 };

/** `turn` lets the members work and hear each other once. */
export async function advance(
  { clock, members }: { readonly clock: VirtualClock; readonly members: readonly TestMember[] },
  duration: Duration,
  turn: () => Promise<void>,
): Promise<void> {
  const ms = millisecondsOf(duration);
  const isIdle = (): boolean => members.every((member) => member.isIdle);
  const untilIdle = async (): Promise<void> => {
    for (let turns = 0; turns < idleTurnsMin; turns = isIdle() ? turns + 1 : 0) await turn();
  };
  const jumped = (jumpMs: number): void => {
    for (const member of members) member.ageLeases(jumpMs);
  };
  // Periodic compaction reads the monotonic time, which a jump does not move.
  const compacts = members.some(({ options }) => "auto-compaction-retention" in options.flags);
  const mayJump =
    !compacts && ms > (members.length > 1 ? steppedMsMax.cluster : steppedMsMax.alone);
  await clock.advance(ms, {
    // A member alone has no heartbeats to exchange.
    settle: members.length > 1 ? turn : () => (isIdle() ? undefined : untilIdle()),
    jumped: mayJump ? jumped : undefined,
  });
  await untilIdle();
}
