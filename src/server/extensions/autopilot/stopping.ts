// Decides when a member that was told to stop may do so. It is a pure function.
//
// Kubernetes stops surplus pods before any remaining pod has the shorter list, and a pod is not
// told whether it will be restarted. If any pod is restarted, the first member is. So the others
// keep running to preserve a quorum, until the first member returns with a list that removes them.
import { quorumOf } from "../../../core/membership/index.ts";
import { isLeftOut } from "./lists.ts";
import { hasMember, type Report } from "./report.ts";
import type { Answers } from "./survey.ts";
import { isVoter, observeMembers } from "./member-observations.ts";

/**
 * Returns true if the cluster can do without this member. `names` are the names on its list.
 * `isOverdue` is true once it has waited so long that a shrink would have become visible.
 */
export function isDispensable(
  self: Report,
  answers: Answers,
  { names, isOverdue }: { names: readonly string[]; isOverdue: boolean },
): boolean {
  const members = observeMembers(self.cluster!, self, answers);
  const voters = members.filter(isVoter);
  const others = voters.filter(({ member }) => member.id !== self.id);
  // With most disks lost there is no quorum to keep, and the operator restarts this member to force one.
  const disks = voters.filter(({ presence }) => presence !== "wiped");
  if (voters.length > 0 && disks.length < quorumOf(voters.length)) return true;
  // A learner waits for its removal, because its promotion may be under way.
  if (!hasMember(self.cluster, self.id) || others.length === voters.length) return false;
  if (
    isLeftOut(
      self.name,
      members.flatMap(({ report }) => report ?? []),
    )
  )
    return false;
  const running = others.filter(
    ({ presence, report }) => presence === "withoutAutopilot" || report?.cluster !== undefined,
  );
  // Members decide in the order of their names, so that no two count on each other.
  if (running.some(({ name, report }) => report?.isStopping && name < self.name)) return false;
  // If none of the earlier members has stopped by now, this member will remain in the cluster, and
  // may be the one that restarts with the new list.
  const before = names.filter((name) => name < self.name);
  if (isOverdue && before.every((name) => running.some((one) => one.name === name))) return true;
  // A silent member may be restarting, or its machine may be gone.
  return running.length >= quorumOf(voters.length);
}
