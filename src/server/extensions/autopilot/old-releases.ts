// What the autopilot does only for the sake of members of release 0.5 and earlier. These are pure functions.
import { type Id64, zeroId } from "../../../base/index.ts";
import { hasEveryFork } from "./forks.ts";
import { chosenMs, lineageOf, mayOutnumber, replacerOf } from "./lineage.ts";
import { type Fork, hasMember, type Report } from "./report.ts";

/**
 * Returns the report to send to the member `askerId`.
 *
 * Release 0.5 knows nothing of restores, but it stops and keeps its files when its own cluster has
 * forked. So if a restore has replaced the data of such a member, the report pretends that its
 * cluster has forked at index 0, which leaves no shared entry.
 */
export function reportFor(askerId: Id64, self: Report, reports: readonly Report[]): Report {
  const asker = reports.find(({ id }) => id === askerId);
  if (asker?.cluster === undefined || asker.forks === undefined || asker.knowsRestores) return self;
  if (replacerOf(asker, [self]) === undefined) return self;
  const fork = { id: self.id, wallMs: chosenMs(lineageOf(self)!), index: 0 };
  return {
    ...self,
    forks: [...asker.forks, fork],
    cluster: { ...self.cluster!, clusterId: asker.cluster.clusterId, removedId: zeroId },
  };
}

/**
 * Returns the running members of other clusters that may stop `self` by outnumbering its cluster.
 * Members of release 0.5 do not report their cluster's restore, so if any member of a cluster may
 * not stop `self`, that whole cluster is left out.
 */
export function rivalsAmong(foreign: readonly Report[], self: Report): Report[] {
  const exempt = foreign
    .filter((one) => !mayOutnumber(lineageOf(one)!, lineageOf(self)!))
    .map(({ cluster }) => cluster!.clusterId);
  return foreign.filter(({ cluster }) => !exempt.includes(cluster!.clusterId));
}

/**
 * Returns the forks that `self` should copy from a member of its cluster, if any. A member that joined under
 * a release without fork records lacks the forks of its own lineage.
 */
export function forksToCopy(self: Report, { forks, cluster }: Report): readonly Fork[] | undefined {
  const { leaderId } = self.cluster!;
  const hasSameLeader = leaderId !== zeroId && cluster!.leaderId === leaderId;
  const isComplete = hasMember(cluster, self.id) && hasEveryFork(forks, self.forks);
  return hasSameLeader && isComplete ? forks : undefined;
}
