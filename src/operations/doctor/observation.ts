// Samples the members' statuses in an order that makes them comparable while clients write.
import { errorText, formatDuration } from "../../base/index.ts";
import type { Etcd, MemberStatus } from "../../client/index.ts";
import {
  nameOf,
  namesOf,
  nextPoll,
  pollMs,
  refreshMembers,
  type SeenMember,
} from "../members/index.ts";
import { type Finding, type Outcome, splitAdvice, unchecked } from "./finding.ts";

/** How long members get to finish an election and to catch up. */
const settleMsMax = 3000;

export type AnsweringMember = SeenMember & {
  readonly status: MemberStatus;
  readonly endpoint: string;
};

export interface Observation {
  /** The last sample. */
  readonly members: readonly SeenMember[];
  /** The highest commit index in the second sample. */
  readonly goalIndex: number;
  /** The members that had applied `goalIndex` before the last sample. */
  readonly caughtUp: readonly AnsweringMember[];
  /** Each member's status in the first sample. All that it had applied then is within `goalIndex`. */
  readonly first: ReadonlyMap<bigint, MemberStatus>;
  readonly waitedMs: number;
}

export const answering = (members: readonly SeenMember[]): AnsweringMember[] =>
  members.filter((seen): seen is AnsweringMember => seen.status !== undefined);

export function followsLeader({ status }: SeenMember, members: readonly SeenMember[]): boolean {
  const leader = members.find(({ isLeader }) => isLeader);
  return leader !== undefined && status?.leaderId === leader.member.id;
}

/** A status is not read at one instant, so indexes and revisions are taken from different samples. */
export async function observe(
  etcd: Etcd,
  firstSample: readonly SeenMember[],
  timeoutMs: number,
): Promise<Observation> {
  const first = new Map(answering(firstSample).map(({ member, status }) => [member.id, status]));
  let members = await refreshMembers(etcd, firstSample, timeoutMs);
  const goalIndex = Math.max(0, ...answering(members).map(({ status }) => status.raftIndex));
  const hasCaughtUp = ({ status }: AnsweringMember): boolean =>
    status.raftAppliedIndex >= goalIndex;
  const isSettled = (seen: AnsweringMember): boolean =>
    hasCaughtUp(seen) && followsLeader(seen, members);
  const limitMs = Math.min(timeoutMs, settleMsMax);
  let waitedMs = 0;
  for (; waitedMs < limitMs && !answering(members).every(isSettled); waitedMs += pollMs) {
    await nextPoll();
    members = await refreshMembers(etcd, members, timeoutMs);
  }
  const ids = new Set(
    answering(members)
      .filter(hasCaughtUp)
      .map(({ member }) => member.id),
  );
  members = await refreshMembers(etcd, members, timeoutMs);
  const caughtUp = answering(members).filter(({ member }) => ids.has(member.id));
  return { members, goalIndex, caughtUp, first, waitedMs };
}

// Whether each member keeps up with the log, and can serve a linearizable read.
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
