// Ends the streams that require a leader after a while without one (monitorLeader in
// api/v3rpc/interceptor.go). It waits because reopening a stream costs more than refusing a new one.
import type { EtcdMember } from "../../member/index.ts";

/** Consecutive checks without a leader, one election timeout apart. */
const checksMax = 3;

export function monitorLeader(
  member: Pick<EtcdMember, "loop" | "options">,
  services: { endStreamsRequiringLeader(): void },
): () => void {
  const { loop, options } = member;
  let checks = 0;
  return loop.ticker.every(options.electionMs, () => {
    checks = loop.lead === 0n ? checks + 1 : 0;
    if (checks >= checksMax) services.endStreamsRequiringLeader();
  });
}
