// Cancels the streams that require a leader once the member has had none for a while (monitorLeader
// in api/v3rpc/interceptor.go). New streams are rejected at once, but open ones get this grace
// period, because they are expensive to reopen.
import type { EtcdMember } from "../../member/index.ts";

/**
 * Streams are cancelled after this many consecutive checks without a leader, one election timeout
 * apart.
 */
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
