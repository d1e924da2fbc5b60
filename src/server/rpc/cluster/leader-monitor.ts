// Ends the streams that require a leader after a while without one (monitorLeader in
// api/v3rpc/interceptor.go). It waits because reopening a stream costs more than refusing a new one.
import type { EtcdMember } from "../../member/index.ts";

/** Consecutive checks without a leader, one election timeout apart. */
const checksMax = 3;

export function monitorLeader(
  server: Pick<EtcdMember, "member" | "options">,
  services: { endStreamsRequiringLeader(): void },
): () => void {
  const { member, options } = server;
  let checks = 0;
  return member.ticker.every(options.electionMs, () => {
    checks = member.lead === 0n ? checks + 1 : 0;
    if (checks >= checksMax) services.endStreamsRequiringLeader();
  });
}
