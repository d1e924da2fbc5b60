// What the autopilot waits for, in the words of the log and of the doctor.
import { id64Hex } from "../../../base/index.ts";
import type { Sender } from "./copies.ts";
import { quorumOf } from "../../../core/membership/index.ts";
import { replacerOf } from "./lineage.ts";
import { type AutopilotOptions, timeouts } from "./options.ts";
import type { Exclusion } from "./outsiders.ts";
import {
  type ClusterView,
  isListed,
  isListedAt,
  type RecordedMember,
  type Report,
  type Side,
} from "./report.ts";
import { byName } from "./survey.ts";
import { isVoter, type MemberObservation, namesOf } from "./member-observations.ts";

export interface Wait {
  readonly reason:
    | "founding"
    | "data-loss"
    | "backup-unknown"
    | "admission"
    | "catching-up"
    | "lists-differ"
    | "member-absent"
    | "surplus"
    | "conflict"
    | "refused"
    | "no-quorum"
    | "quorum-lost";
  readonly what: string;
  readonly advice: string;
  /** Replaces `advice` in a pod of the Helm chart, whose flags the operator does not set. */
  readonly chartAdvice?: string | undefined;
  /** For a conflict between two sides, `advice` as data. The simulated operator follows it. */
  readonly remedy?:
    | { readonly kind: "choose-side" }
    | { readonly kind: "recover-disk"; readonly name: string };
}

export interface AutopilotStatus {
  readonly waits: readonly Wait[];
  /** The changes that this member has made since it started, by kind. */
  readonly changes: ReadonlyMap<string, number>;
}

/** Returns why no cluster may be bootstrapped, although no member has data. */
export type Objection = () => Wait | undefined;

const checkPods = "check `kubectl get pods` for pods that are Pending or failing";
const chartAdvices: Partial<Record<Wait["reason"], string>> = {
  founding: `${checkPods}. To restore a backup, use restore.enabled`,
  "member-absent": `${checkPods}. If a volume is permanently lost, delete its claim and its pod`,
  "lists-differ": `wait for the rolling update; if this persists, ${checkPods}`,
  surplus: "set replicaCount to the size that you want, and unset the `members` value",
};

export const wait = (
  reason: Wait["reason"],
  what: string,
  advice: string,
  chartAdvice = chartAdvices[reason],
): Wait => ({ reason, what, advice, chartAdvice });

const logEnd = ({ report }: MemberObservation): ClusterView | undefined => report?.cluster;

/** Orders as Raft does: by the last term, then by the last index. */
const newestFirst = (a: MemberObservation, b: MemberObservation): number =>
  (logEnd(b)?.lastTerm ?? 0) - (logEnd(a)?.lastTerm ?? 0) ||
  (logEnd(b)?.lastIndex ?? 0) - (logEnd(a)?.lastIndex ?? 0);

/** Explains a cluster without a leader. */
export function leaderlessWait(observations: readonly MemberObservation[]): Wait {
  const voters = observations.filter(isVoter);
  const wiped = voters.filter(({ presence }) => presence === "wiped");
  const silent = voters.filter(({ presence }) => presence === "silent");
  const [newest] = observations.filter((one) => isVoter(one) && logEnd(one)).toSorted(newestFirst);
  const survivor = newest === undefined ? "a member that has data" : newest.name;
  const isSpent = newest?.report?.isForceSpent === true;
  const unannotate = isSpent
    ? `restart the container of ${survivor} without its annotation, which takes effect only once; then `
    : "";
  const annotate =
    `${unannotate}restart the container of ${survivor} once with the annotation ` +
    'quorate/force-new-cluster=true ("After a loss" in docs/deploy.md)';
  const rearm = isSpent
    ? `restart ${survivor} without its --force-new-cluster, which takes effect only once; then `
    : "";
  const force =
    `${rearm}copy the data directory of ${survivor}, and start it once with --force-new-cluster; the ` +
    "other members then join it. The most recent writes may be missing. Alternatively, restore a backup";
  if (wiped.length > 0 && voters.length - wiped.length < quorumOf(voters.length)) {
    const first =
      silent.length > 0 ? `start ${namesOf(silent)}, which may have newer data; then ` : "";
    const what =
      `${wiped.length} of ${voters.length} voters have lost their data (${namesOf(wiped)}), ` +
      "so no leader can be elected; not bootstrapping a new cluster";
    return wait("quorum-lost", what, first + force, first + annotate);
  }
  if (silent.length === 0) {
    return wait(
      "no-quorum",
      "no leader has been elected yet",
      "check the network between the members",
    );
  }
  return wait(
    "no-quorum",
    `there is no leader, and these voters are not responding: ${namesOf(silent)}`,
    `start them. If they are permanently lost, empty their data directories, ${force}`,
    `${checkPods}. If replicaCount was lowered, set it back to ${voters.length} first, and keep all ` +
      `claims. Only if their volumes are permanently lost, delete their claims and pods, and ${annotate}`,
  );
}

/**
 * Reports two sides with different data. Both sides show this advice, so it does not say which one
 * to give up.
 */
export function differentDataWait(what: string): Wait {
  const choose =
    "copy the data of both sides, and choose one: the larger or newer side is not always right. Then";
  const page = '("Members hold different data" in docs/recovery.md)';
  const conflict = wait(
    "conflict",
    what,
    `${choose} stop all members of the other side, and start them on empty data directories ${page}`,
    `${choose} delete all claims of the other side, and after that its pods ${page}`,
  );
  return { ...conflict, remedy: { kind: "choose-side" } };
}

function describe({ clusterId, members, revision, keyCount }: Side): string {
  const data =
    revision === undefined ? "revision unknown" : `revision ${revision}, ${keyCount} keys`;
  return `${namesOf(members.toSorted(byName))} (cluster ${id64Hex(clusterId)}, ${data})`;
}

/** An operator has already chosen a side, so this advice names the member that gives up its data. */
export function replacedWait(report: Report, what: string, replacer: Report | undefined): Wait {
  const { name, peerUrls } = report;
  const members = replacer?.cluster?.members ?? [];
  const hasMoved = isListed(members, name) && !isListedAt(members, report);
  const step = hasMoved
    ? `run \`systemctl disable --now etcd\` on the old machine at ${peerUrls.join(",")}, because another machine is ${name} now`
    : `run \`quorate recover disk\` on ${name} at ${peerUrls.join(",")}, which moves its files aside`;
  const conflict = wait(
    "conflict",
    what,
    `${step}. If clients wrote to it after the recovery, first save those keys. ` +
      'See "Old machines return after a restore" in docs/recovery.md',
  );
  return hasMoved ? conflict : { ...conflict, remedy: { kind: "recover-disk", name } };
}

/**
 * Reports a second process with a member's name. The advice covers both cases, because the operator
 * may want to keep either machine.
 */
export const namesakeWait = ({ name, peerUrls }: Report, { member }: MemberObservation): Wait =>
  wait(
    "conflict",
    `a second process is using the name ${name}, at ${peerUrls.join(",")}`,
    `if it should replace the member at ${member.peerUrls.join(",")}, disable etcd there and run ` +
      `\`etcdctl member remove ${id64Hex(member.id)}\`. Otherwise stop it, or give it a unique name`,
  );

const declareMove = 'see "Declare a move" in docs/cluster.md';

/**
 * Reports a copy of a member. Both machines show this advice, so it must never tell the operator to
 * stop the original.
 */
export function copyWait(member: RecordedMember, copy: Pick<Sender, "peerUrls" | "source">): Wait {
  const original = member.peerUrls.join(",");
  const advertised = copy.peerUrls.join(",");
  const source = copy.source === undefined ? "" : ` (its requests come from ${copy.source})`;
  const machine =
    advertised === original
      ? `a machine that does not have that address${source}`
      : `the machine at ${advertised}`;
  const keep = `keep the original at ${original} running`;
  const otherwise = `If the copy is meant to replace the original, ${declareMove}`;
  return wait(
    "conflict",
    `${member.name} is at ${original}, and a copy of its data was started on ${machine}; the copy does not serve`,
    `${keep}. On the copy, run \`systemctl disable --now etcd\`, and move the data directory aside. ${otherwise}`,
    `${keep}. Delete the copy's pod and its claim. ${otherwise}`,
  );
}

/**
 * Reports two processes with the same data. The other one may belong to a cluster that regards ours
 * as the copy, so the advice does not say which to stop.
 */
export const twinWait = (member: RecordedMember, other: Report): Wait =>
  wait(
    "conflict",
    `two processes are running on copies of the data of ${member.name}; this cluster ` +
      `uses the one at ${member.peerUrls.join(",")}, and ignores the one at ${other.peerUrls.join(",")}`,
    "find out which machine was cloned from the other, and keep the original running. Stop the clone, " +
      'and move its data directory aside ("Copies of a machine" in docs/copies.md)',
  );

export function severalMovesWait(member: RecordedMember, processes: readonly Report[]): Wait {
  const urls = processes.flatMap(({ peerUrls }) => peerUrls).toSorted();
  const original = member.peerUrls.join(",");
  return wait(
    "conflict",
    `${member.name} does not respond at ${original}, and several processes have its data: ${urls.join(", ")}`,
    `start the original at ${original}. If it has moved, ${declareMove}`,
  );
}

export const newAddressWait = (member: RecordedMember, self: Report): Wait =>
  wait(
    "admission",
    `${self.name} is waiting to be sure that it no longer runs at ${member.peerUrls.join(",")}`,
    "if this persists, check whether a process there is still starting or stopping",
  );

/** One wait for each member that has stopped for a split. */
export const splitWaits = (reports: readonly Report[]): Wait[] =>
  reports.flatMap((report) => {
    const { name, split } = report;
    if (split === undefined) return [];
    const stopped = `${name} has stopped serving, because`;
    const sides = `Its side had ${describe(split.own)}, and the other side had ${describe(split.other)}`;
    const replacer = replacerOf(report, reports);
    if (split.isReplaced || replacer !== undefined)
      return replacedWait(
        report,
        `${stopped} a recovery has replaced its data. ${sides}`,
        replacer,
      );
    return differentDataWait(`${stopped} it may have writes that the other side lacks. ${sides}`);
  });

export const unlistedWait = ({ name }: Report): Wait =>
  wait(
    "surplus",
    `${name} is not in its own --initial-cluster`,
    "stop it, or add it to the --initial-cluster of every member",
  );

const exclusionTexts: Record<Exclusion, string> = {
  "lists-copy": "has the address of a copy of a member",
  "lists-no-member": "names no member of this cluster at its current address",
};

export const excludedWait = ({ name, peerUrls }: Report, exclusion: Exclusion): Wait =>
  wait(
    "admission",
    `${name} at ${peerUrls.join(",")} is not added, because its --initial-cluster ${exclusionTexts[exclusion]}`,
    "if it belongs to another cluster, stop it, and take this cluster's addresses off its list. Stop any clone of this cluster's machines before you start it again. " +
      "If it should join this cluster, start it with a list that has the addresses in etcdctl member list",
  );

export const droppedWait = (name: string, dropper: Report): Wait =>
  wait(
    "surplus",
    `${name} is running, but was removed from the --initial-cluster of ${dropper.name}`,
    "stop it, or add it to the --initial-cluster of every member",
  );

export const tokenWait = (newcomer: Report, member: Report): Wait =>
  wait(
    "conflict",
    `${newcomer.name} has a different --initial-cluster-token than ${member.name}`,
    "give all members of one cluster the same token",
  );

const reminderMs = 60_000;

/** Tracks what the autopilot waits for, and logs each long wait. */
export class WaitLog {
  readonly #options: AutopilotOptions;
  /** When each wait is logged next. */
  #dueMs = new Map<string, number>();
  current: readonly Wait[] = [];

  constructor(options: AutopilotOptions) {
    this.#options = options;
  }

  update(waits: readonly Wait[]): void {
    const { clock, electionMs, isInChart, log } = this.#options;
    const nowMs = clock.nowMs();
    const before = this.#dueMs;
    this.#dueMs = new Map();
    this.current = [...new Map(waits.map((one) => [one.what, one])).values()].map((one) =>
      isInChart ? { ...one, advice: one.chartAdvice ?? one.advice } : one,
    );
    for (const { reason, what, advice } of this.current) {
      const dueMs = before.get(what) ?? nowMs + timeouts.notice * electionMs;
      this.#dueMs.set(what, nowMs < dueMs ? dueMs : nowMs + reminderMs);
      if (nowMs < dueMs) continue;
      const level = reason === "quorum-lost" || reason === "conflict" ? "error" : "warn";
      log[level]("autopilot is waiting", { reason, what, advice });
    }
  }
}
