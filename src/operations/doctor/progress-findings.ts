// Whether each member keeps up with the log, and can serve a linearizable read.
import { errorText, formatDuration } from "../../base/index.ts";
import type { Etcd } from "../../client/index.ts";
import { nameOf, namesOf } from "../members/index.ts";
import { type Finding, type Outcome, splitAdvice, unchecked } from "./finding.ts";
import { answering, type AnsweringMember, followsLeader, type Observation } from "./observation.ts";

export async function checkProgress(
  etcd: Etcd,
  observation: Observation,
  timeoutMs: number,
): Promise<Outcome> {
  const { members, goalIndex } = observation;
  // The check of the leader reports the other members.
  const following = answering(members).filter((seen) => followsLeader(seen, members));
  const findings = await Promise.all(
    following.map(
      async (seen) => indexFinding(seen, observation) ?? (await readFinding(etcd, seen, timeoutMs)),
    ),
  );
  const detail = `index ${goalIndex} and a linearizable read at ${namesOf(following) || "no member"}`;
  if (following.length > 0) return { detail, findings: findings.flatMap((one) => one ?? []) };
  const what = "progress was not checked: no member follows a leader";
  return { detail, findings: [unchecked(what, "run the doctor again when there is a leader")] };
}

function indexFinding(
  { member, status }: AnsweringMember,
  { members, first, goalIndex, waitedMs }: Observation,
): Finding | undefined {
  const leaderIndex = members.find(({ isLeader }) => isLeader)?.status?.raftIndex ?? Infinity;
  const committed = first.get(member.id)!.raftIndex;
  if (committed > leaderIndex) {
    return {
      severity: "critical",
      member: nameOf(member),
      what: `has committed entry ${committed}, but the leader only ${leaderIndex}: their logs differ`,
      advice: splitAdvice,
    };
  }
  const gap = Math.min(goalIndex, leaderIndex) - status.raftAppliedIndex;
  if (gap <= 0) return undefined;
  const isStuck = status.raftAppliedIndex === first.get(member.id)!.raftAppliedIndex;
  const after = formatDuration(waitedMs);
  return {
    severity: isStuck && !member.isLearner ? "critical" : "warning",
    member: nameOf(member),
    what: `is ${gap} entries behind the others after ${after}${isStuck ? ", and has applied none" : ""}`,
    advice:
      "look at its disk, its processor and its link to the leader; it may be receiving a snapshot",
  };
}

async function readFinding(
  etcd: Etcd,
  { member, endpoint }: AnsweringMember,
  timeoutMs: number,
): Promise<Finding | undefined> {
  // A learner refuses linearizable reads.
  if (member.isLearner) return undefined;
  try {
    await etcd.cluster.members({ endpoint, timeoutMs });
    return undefined;
  } catch (error) {
    return {
      severity: "critical",
      member: nameOf(member),
      what: `cannot serve a linearizable read: ${errorText(error)}`,
      advice: "check that it and the leader reach each other's peer URLs, in both directions",
    };
  }
}
