// Ends the streams that require a leader after a while without one (monitorLeader in
// api/v3rpc/interceptor.go). It waits because reopening a stream costs more than refusing a new one.
import type { EtcdMember } from "../member/index.ts";

/** Consecutive checks without a leader, one election timeout apart. */
const checksMax = 3;

export function monitorLeader(
  server: Pick<EtcdMember, "clock" | "member" | "options">,
  services: { endStreamsRequiringLeader(): void },
): () => void {
  const { clock, member, options } = server;
  let checks = 0;
  let cancel = (): void => {};
  const poll = (): void => {
    checks = member.lead === 0n ? checks + 1 : 0;
    if (checks >= checksMax) services.endStreamsRequiringLeader();
    schedule();
  };
  const schedule = (): void => {
    cancel = clock.after(options.electionMs, poll);
  };
  schedule();
  return () => cancel();
}
