// Keeps the other side of a fork from sending Raft messages to the member that was forced.
//
// A forced member keeps its id, so both sides send to it. It rejects the old members because it has
// removed them, but that does not cover members that the old side has added since.
import type { Id64 } from "../../../base/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import { hasEveryFork } from "./forks.ts";
import type { Memory } from "./memory.ts";
import { hasMember } from "./report.ts";
import { reportsOf, type Survey } from "./survey.ts";

/**
 * Returns a function that accepts a sender only if it is known to share this member's lineage. Call
 * this before the member starts.
 */
export function forkGuard(
  member: EtcdMember,
  memory: Memory,
  survey: Survey,
): (from: Id64) => boolean {
  const { cluster, loop, memberId, clusterId } = member;
  const startIndex = member.raft.committed;
  const hasOwnFork = (): boolean => memory.forks.some(({ id }) => id === memberId);
  return (from) => {
    // Until the log is replayed, the membership may still have the members that the forced start removes.
    if (loop.appliedIndex < startIndex) return !memory.isForcing && !hasOwnFork();
    if (cluster.member(from) !== undefined) return true;
    // The fork is recorded only when the member is ready.
    if (memory.wasForcedIfAlone && cluster.members().length === 1) return false;
    if (!hasOwnFork()) return true;
    // The sender may have joined this side while this member was down.
    return reportsOf(survey.answers).some(
      (peer) =>
        peer.cluster?.clusterId === clusterId &&
        hasMember(peer.cluster, from) &&
        hasEveryFork(peer.forks, memory.forks),
    );
  };
}
