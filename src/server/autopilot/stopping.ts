// Decides when a member that was told to stop may do so. It is a pure function.
//
// Kubernetes stops surplus pods before any remaining pod has the shorter list, and a pod is not told
// whether it will come back. Only the first member is sure to, if any does. So the others keep a quorum
// for it, until the list that it brings has removed them.
import { quorumOf } from "../../core/membership/index.ts";
import { isLeftOut } from "./lists.ts";
import { hasMember, type Report } from "./report.ts";
import type { Answers } from "./survey.ts";
import { isVoter, observeMembers } from "./member-observations.ts";

/** `names` are those of the member's list. `isOverdue` says that any shrink would have shown by now. */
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
  // If none of the members before it restarts, this one remains, and may be the one to bring the list.
  const before = names.filter((name) => name < self.name);
  if (isOverdue && before.every((name) => running.some((one) => one.name === name))) return true;
  // A silent member may be restarting, or its machine may be gone.
  return running.length >= quorumOf(voters.length);
}
