// Corrects the member list in a database from etcd 3.5 or older, where the v2 store is
// authoritative.
import type { ClusterRecords } from "../../../core/apply/index.ts";
import { membersText } from "../../../core/membership/index.ts";
import type { Log } from "../../../io/host/index.ts";
import type { StoredMembership } from "../../../io/snap/index.ts";

/**
 * Replaces the database's members with `truth`, the list from the v2 store. The next commit stores
 * the result. If a crash comes first, the next start corrects them again.
 */
export function correctMembers(records: ClusterRecords, truth: StoredMembership, log: Log): void {
  const stored = records.members();
  const [from, to] = [membersText(stored), membersText(truth.members)];
  if (from !== to)
    log.warn("correcting the members in the database of an older etcd", { from, to });
  // The v2 store lacks the name of an initial member that has never started.
  const members = truth.members.map((member) => ({
    ...member,
    name: member.name || (stored.find(({ id }) => id === member.id)?.name ?? ""),
  }));
  records.replaceMembers(members, truth.removed);
  if (truth.clusterVersion !== undefined) records.saveClusterVersion(truth.clusterVersion);
}
