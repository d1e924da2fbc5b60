// Warns at startup about the requests that this member would apply differently from its etcd 3.5 or
// 3.6 peers.
import type { AskPeer } from "../../../io/rafthttp/index.ts";
import { mixedRiskOf } from "../../../release/index.ts";
import { askVersions, type EtcdMember } from "../../member/index.ts";

export function warnOfOldMembers(member: EtcdMember, ask: AskPeer | undefined): void {
  const { cluster, log, loop, memberId } = member;
  if (ask === undefined || !cluster.mayHaveOldMembers) return;
  for (const peer of cluster.members().filter(({ id }) => id !== memberId)) {
    askVersions(ask, peer, log, loop.settings.requestTimeoutMs, (versions) => {
      if (versions === undefined) return;
      const hasAuth = member.auth.isEnabled;
      const { differences, safePatch } = mixedRiskOf(versions.running, { hasAuth });
      if (differences.length === 0) return;
      const stopped = "stop all members, and start all of them as Quorate";
      log.warn("a member is running an older etcd, and some requests would make its data diverge", {
        "remote-member-name": peer.name,
        "remote-member-version": versions.running,
        requests: differences.map(({ request }) => request),
        advice:
          safePatch === undefined
            ? `avoid such requests; if clients send them, ${stopped}`
            : `upgrade it to ${safePatch} or later, or ${stopped}`,
      });
    });
  }
}
