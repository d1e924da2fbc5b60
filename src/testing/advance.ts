// Moves the time of a test's members on, and waits for what follows from it.
import { type Duration, millisecondsOf } from "./duration.ts";
import type { TestMember } from "./test-member.ts";
import type { VirtualClock } from "./virtual-clock.ts";

/** Expired leases are revoked in batches, and a member is idle for a moment between two of them. */
const idleTurnsMin = 4;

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
  await clock.advance(ms, {
    // A member alone has no heartbeats to exchange.
    settle: members.length > 1 ? turn : () => (isIdle() ? undefined : untilIdle()),
    // Periodic compaction reads the monotonic time, which a jump does not move.
    jumped: members.some(({ options }) => "auto-compaction-retention" in options.flags)
      ? undefined
      : jumped,
  });
  await untilIdle();
}
