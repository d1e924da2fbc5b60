// What members say of themselves and of each other, held against what a healthy cluster is like.
import type { MemberStatus, RaisedAlarm } from "../../client/index.ts";
import { nameOf, type SeenMember } from "../members/index.ts";
import type { Finding } from "./finding.ts";

const applyGapMax = 5000;
const fullShare = 0.95;
const nearlyFullShare = 0.8;
const freeShare = 0.5;
const freeBytesMin = 64 * 1024 * 1024;

export function clusterFindings(members: readonly SeenMember[]): Finding[] {
  return [
    ...quorumFindings(members),
    ...alarmFindings(members, alarmsOf(members)),
    ...quotaFindings(members),
    ...versionFindings(members),
    ...members.flatMap(({ member, status }) =>
      status === undefined ? [] : statusFindings(nameOf(member), status),
    ),
  ];
}

function quorumFindings(members: readonly SeenMember[]): Finding[] {
  const found: Finding[] = [];
  const voters = members.filter(({ member }) => !member.isLearner);
  const alive = voters.filter(({ status }) => status !== undefined).length;
  const quorum = Math.floor(voters.length / 2) + 1;
  for (const { member, status } of members) {
    if (status !== undefined) continue;
    const isNew = member.name === "";
    found.push({
      severity: isNew ? "warning" : "critical",
      member: nameOf(member),
      what: isNew ? "was added and has never started" : "does not answer",
      advice: isNew ? "start it, or remove it" : "start it, or replace it: it may not come back",
    });
  }
  if (!members.some(({ isLeader }) => isLeader)) {
    found.push({
      severity: "critical",
      what: "there is no leader: nothing can be written",
      advice: "start members until more than half run, and check that they reach each other",
    });
  } else if (alive === quorum && voters.length > 1) {
    found.push({
      severity: "critical",
      what: `${alive} of ${voters.length} voters run: one more loss stops all writes`,
      advice:
        alive === voters.length
          ? "add a third member"
          : "bring the missing members back before anything else",
    });
  }
  if (voters.length === 1) {
    found.push({
      severity: "note",
      what: "a single member: its loss is the loss of the cluster",
      advice: "add two members, or keep backups",
    });
  } else if (voters.length % 2 === 0) {
    found.push({
      severity: "note",
      what: `${voters.length} voters survive no more failures than ${voters.length - 1}`,
      advice: "an odd number is enough",
    });
  }
  return found;
}

/** From the statuses: the call that lists alarms needs a quorum and writes to the log. */
export function alarmsOf(members: readonly SeenMember[]): RaisedAlarm[] {
  const alarms = new Map<string, RaisedAlarm>();
  for (const text of members.flatMap(({ status }) => status?.errors ?? [])) {
    const [, id = "0", alarm] = /(?:memberID:\s*(\d+)\s+)?alarm:\s*(\w+)/.exec(text) ?? [];
    if (alarm === "NOSPACE" || alarm === "CORRUPT")
      alarms.set(id + alarm, { memberId: BigInt(id), alarm });
  }
  return [...alarms.values()];
}

function quotaFindings(members: readonly SeenMember[]): Finding[] {
  const quotas = new Set(members.flatMap(({ status }) => status?.databaseBytesMax || []));
  if (quotas.size <= 1) return [];
  const what = "members differ in --quota-backend-bytes: the smallest quota stops all writes";
  return [{ severity: "warning", what, advice: "give all the same value" }];
}

const alarmFindings = (members: readonly SeenMember[], alarms: readonly RaisedAlarm[]): Finding[] =>
  alarms.map(({ memberId, alarm }) => {
    const seen = members.find(({ member }) => member.id === memberId);
    const member = seen === undefined ? memberId.toString(16) : nameOf(seen.member);
    return alarm === "NOSPACE"
      ? {
          severity: "critical",
          member,
          what: "has no room: the cluster refuses writes",
          advice: "quorate space recover --dry-run",
        }
      : {
          severity: "critical",
          member,
          what: "holds other data than the others",
          advice: "compare `etcdctl endpoint hashkv --cluster` and replace the one that differs",
        };
  });

function versionFindings(members: readonly SeenMember[]): Finding[] {
  const versions = new Set(members.flatMap(({ status }) => status?.version ?? []));
  if (versions.size <= 1) return [];
  const what = `members run different versions: ${[...versions].toSorted().join(", ")}`;
  return [{ severity: "warning", what, advice: "finish the upgrade" }];
}

function statusFindings(member: string, status: MemberStatus): Finding[] {
  const found: Finding[] = [];
  const { databaseBytes, databaseBytesInUse, databaseBytesMax } = status;
  const used = databaseBytesMax > 0 ? databaseBytes / databaseBytesMax : 0;
  if (used >= nearlyFullShare) {
    found.push({
      severity: used >= fullShare ? "critical" : "warning",
      member,
      what: `has reached ${Math.round(used * 100)} % of its quota`,
      advice: "quorate space shows what fills it; quorate space recover makes room",
    });
  }
  const free = databaseBytes - databaseBytesInUse;
  if (free > freeBytesMin && free > databaseBytes * freeShare) {
    found.push({
      severity: "note",
      member,
      what: "has a database file that is more than half free pages",
      advice: "a defragmentation gives them back to the disk",
    });
  }
  const gap = status.raftIndex - status.raftAppliedIndex;
  if (gap > applyGapMax) {
    found.push({
      severity: "warning",
      member,
      what: `is ${gap} entries behind what is committed`,
      advice: "look at its disk and processor",
    });
  }
  if (status.isLearner) {
    found.push({
      severity: "note",
      member,
      what: "is a learner: it has no vote",
      advice: "promote it when it has caught up",
    });
  }
  return found;
}
