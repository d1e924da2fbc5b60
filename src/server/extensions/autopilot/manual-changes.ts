// How the autopilot treats `etcdctl member` commands. It refuses a change that it would undo, and lets an empty
// member take a place that was added for it. These are pure functions.
import type { Id64 } from "../../../base/index.ts";
import type { ChangeRequest } from "../../member/index.ts";
import { Lists, refusalOf } from "./lists.ts";
import { isAddedFor, isVoter, observeMembers } from "./member-observations.ts";
import type { MemberView } from "./reconcile.ts";
import type { ClusterView, Report } from "./report.ts";

/** Returns why an operator's change is refused, or undefined if etcd's own checks decide. */
export function objectionTo(
  request: ChangeRequest,
  { self, answers, rules, connected }: Omit<MemberView, "caughtUp">,
): string | undefined {
  const members = observeMembers(self.cluster!, self, answers);
  const { votersMax, reports } = new Lists(members, rules);
  const isFull = members.filter(isVoter).length >= votersMax;
  const full = `--quorate-autopilot-voters is ${votersMax}, so the autopilot would remove a voter again`;
  if (request.kind === "add")
    return isFull && !request.isLearner ? `${full}: add a learner, or raise the limit` : undefined;
  const target = members.find(({ member }) => member.id === request.id);
  if (request.kind === "promote")
    return isFull && target?.member.isLearner
      ? `${full}: remove a voter first, or raise the limit`
      : undefined;
  // Check Raft's connection too, because a member's last report remains until the next poll after
  // it stops.
  const isRunning = request.id === self.id || connected.has(request.id);
  const report = isRunning ? target?.report : undefined;
  if (report === undefined) return undefined;
  if (request.kind === "remove") {
    if (refusalOf(report, reports) !== undefined) return undefined;
    return (
      `${report.name} is running, and the autopilot would add it again: ` +
      "stop it first, or remove it from --initial-cluster"
    );
  }
  if (String(request.peerUrls.toSorted()) === String(report.peerUrls.toSorted())) return undefined;
  return (
    `${report.name} is running at ${report.peerUrls.join(",")}, and the autopilot would record that address again: ` +
    "restart it with the new --initial-advertise-peer-urls, which the autopilot then records"
  );
}

/**
 * The id that `member add` has created for this empty member's address, if no member has ever run
 * under it.
 */
export function addedIdOf(self: Report, reports: readonly Report[]): Id64 | undefined {
  const isCurrent = (view: ClusterView, id: Id64): boolean => {
    const fellows = reports.filter(({ cluster }) => cluster?.clusterId === view.clusterId);
    const records = fellows.flatMap(({ cluster }) => cluster!.members);
    if (records.some((one) => one.id === id && one.name !== "")) return false;
    // A member without a leader may have missed the first start under that id.
    const voters = view.members.filter(({ name, isLearner }) => name !== "" && !isLearner);
    return view.leaderId !== 0n || voters.every((one) => fellows.some((its) => its.id === one.id));
  };
  for (const { cluster } of reports) {
    const added = cluster?.members.find((member) => isAddedFor(member, self));
    if (added !== undefined && isCurrent(cluster!, added.id)) return added.id;
  }
  return undefined;
}
