// Orders the steps that recover space: compact, defragment the followers, transfer the leadership
// and defragment the old leader, and disarm the alarms.
import type { Etcd } from "../../client/index.ts";
import { OperationError } from "../../connection/index.ts";
import { nameOf } from "../members/index.ts";
import { successorOf, Recovery } from "./recovery.ts";

interface RecoveryOptions {
  /** How many revisions of history to keep. */
  readonly keep: number;
  /** A revision to keep, with all later ones. */
  readonly keepSince?: number | undefined;
  /** How long a member may take to respond. */
  readonly timeoutMs?: number | undefined;
}

interface RecoveryStep {
  readonly what: string;
  /** Resolves with a line about its effect, if it has one. */
  run(): Promise<string | void>;
}

/**
 * Changes nothing.
 * @throws OperationError when the cluster is not healthy enough to begin. So does each step.
 */
export async function planRecovery(
  etcd: Etcd,
  { keep, keepSince = Infinity, timeoutMs = 3000 }: RecoveryOptions,
): Promise<RecoveryStep[]> {
  const recovery = new Recovery(etcd, timeoutMs);
  const members = await recovery.healthyMembers();
  const alarms = await etcd.maintenance.alarms();
  if (alarms.some(({ alarm }) => alarm === "CORRUPT")) {
    throw new OperationError(
      "members have different data (CORRUPT alarm); run quorate doctor with the same connection flags",
    );
  }
  const steps: RecoveryStep[] = [];
  const add = (what: string, run: RecoveryStep["run"]): void => void steps.push({ what, run });
  const newest = Math.max(...members.map(({ status }) => status.revision));
  const revision = Math.min(newest - keep, keepSince);
  if (revision > 1)
    add(`forget history before revision ${revision}`, () => recovery.compact(revision));
  const successor = successorOf(members);
  for (const { member, isLeader } of members.toSorted((a, b) => +a.isLeader - +b.isLeader)) {
    if (isLeader && successor !== undefined) {
      const what = `hand the leadership from ${nameOf(member)} to ${nameOf(successor.member)}`;
      add(what, async () => void (await recovery.asFollower(member.id)));
    }
    add(`defragment ${nameOf(member)}`, () => recovery.defragment(member.id));
  }
  const names = alarms.map(({ memberId }) => {
    const seen = members.find(({ member }) => member.id === memberId);
    return seen === undefined ? memberId.toString(16) : nameOf(seen.member);
  });
  if (names.length > 0) add(`disarm NOSPACE of ${names.join(", ")}`, () => recovery.disarm());
  return steps;
}
