// Distinguishes a member that has moved from a copy of its machine. These are pure functions.
//
// Both have the member's id and a new address. The difference is at the address in the membership
// record: a member that has moved no longer responds there. So a process at another address is not
// trusted until the recorded address is found vacant. If both respond, the other address is
// remembered as a copy, and it remains one when the original goes silent.
import { type Id64, zeroId } from "../../../base/index.ts";
import { type Exclusion, exclusionOf } from "./outsiders.ts";
import { type Claim, isListedAt, type RecordedMember, type Report, serves } from "./report.ts";
import { type Answer, type Answers, bareUrl, overlap, reportsOf } from "./survey.ts";

/** The id of this member, and the addresses that its cluster has recorded. */
export interface Membership {
  readonly id: Id64;
  readonly clusterId: Id64;
  readonly members: readonly RecordedMember[];
}

export interface CopyView {
  readonly self: Report;
  /** All responses, including those of copies and of this member's own address. */
  readonly answers: Answers;
  readonly membership: Membership;
  /** The copies that this member remembers. */
  readonly copies: readonly Claim[];
  /** The members that were removed while this one ran. */
  readonly removed: readonly RecordedMember[];
}

/** The sender of a request. Only members with the autopilot name their run. */
export interface Sender extends Claim {
  readonly runId: Id64 | undefined;
  /** The sender knows that it is a copy. */
  readonly isCopy?: boolean;
  /** The IP address that the request came from. It is only shown to the operator. */
  readonly source?: string | undefined;
}

/** How the address of a process relates to the membership record. */
export type Place = "recorded" | "moved" | "copy" | "unknown";

export const recordOf = ({ members }: Membership, id: Id64): RecordedMember | undefined =>
  members.find((member) => member.id === id);

const isSameClaim = (one: Claim, other: Claim): boolean =>
  one.id === other.id && overlap(one.peerUrls, other.peerUrls);

const isRemembered = ({ copies }: CopyView, claim: Claim): boolean =>
  copies.some((copy) => isSameClaim(copy, claim));

export const isStopping = (report: Report): boolean =>
  report.isStopping === true || report.isExiting === true;

export const declaresMove = (report: Report | undefined, member: RecordedMember): boolean =>
  overlap(report?.movedFrom ?? [], member.peerUrls);

/** A member that is empty, or is opening its files, names no cluster and may belong to this one. */
export function isOfCluster({ membership }: CopyView, report: Report): boolean {
  const side = report.cluster ?? report.split?.own;
  return side === undefined || side.clusterId === membership.clusterId;
}

const runsAs = (view: CopyView, report: Report | undefined, id: Id64): boolean =>
  report?.id === id && isOfCluster(view, report);

const otherReports = ({ self, answers }: CopyView): Report[] =>
  reportsOf(answers).filter(({ peerUrls }) => !overlap(peerUrls, self.peerUrls));

/** The responses of these addresses. This process's own response is always fresh. */
export function answersAt(view: CopyView, urls: readonly string[]): (Answer | undefined)[] {
  const { self, answers } = view;
  const own: Answer = { kind: "report", report: self, sinceMs: -Infinity, askedMs: Infinity };
  return urls.map(bareUrl).map((url) => (self.peerUrls.includes(url) ? own : answers.get(url)));
}

export const answerOf = (view: CopyView, { id, peerUrls }: Claim): Answer | undefined =>
  answersAt(view, peerUrls).find((answer) => runsAs(view, answer?.report, id));

/**
 * Returns true if the response shows that the member no longer runs at this address. A single lost
 * request does not show that, and neither does a response to a request sent before `afterMs`.
 */
export function isVacant(
  view: CopyView,
  member: RecordedMember,
  answer: Answer | undefined,
  afterMs: number,
): boolean {
  if (answer === undefined) return false;
  // Members of Go's etcd may send any URLs, and they have no report against which to check them.
  if (answer.kind === "withoutAutopilot") return true;
  if (answer.askedMs <= Math.max(answer.sinceMs, afterMs)) return false;
  const { report } = answer;
  if (report === undefined || report.copyOfId !== undefined) return true;
  const isStarting = report.id === zeroId && report.name === member.name;
  return !isStarting && !runsAs(view, report, member.id);
}

/** Classifies the address of another process that claims to be `member`. */
function placeOf(view: CopyView, member: RecordedMember, claim: Claim): Place {
  if (overlap(member.peerUrls, claim.peerUrls)) return "recorded";
  // The same process may listen at both addresses.
  const original = answerOf(view, member)?.report;
  if (original !== undefined && isSameClaim(original, claim)) return "recorded";
  const claimed = answerOf(view, claim);
  if (isRemembered(view, claim) && !declaresMove(claimed?.report, member)) return "copy";
  const appearedMs = claimed?.sinceMs ?? -Infinity;
  const hasLeft = answersAt(view, member.peerUrls).every((answer) =>
    isVacant(view, member, answer, appearedMs),
  );
  return hasLeft ? "moved" : "unknown";
}

/** The processes that seem to be `member` after a move. If there are several, at most one is right. */
export const movedProcessesOf = (view: CopyView, member: RecordedMember): Report[] =>
  [view.self, ...otherReports(view)].filter(
    (report) => runsAs(view, report, member.id) && placeOf(view, member, report) === "moved",
  );

/**
 * Whether the process really is `member`: it has the recorded address, it has declared a move, or
 * it is the only process that appears to have moved.
 */
function isMember(view: CopyView, member: RecordedMember, claim: Claim): boolean {
  const place = placeOf(view, member, claim);
  if (place !== "moved") return place === "recorded";
  if (declaresMove(answerOf(view, claim)?.report, member)) return true;
  return movedProcessesOf(view, member).every((report) => isSameClaim(report, claim));
}

/** The record of the member that the process claims to be, if there is one. */
const claimedRecord = (view: CopyView, report: Report): RecordedMember | undefined =>
  isOfCluster(view, report) ? recordOf(view.membership, report.id) : undefined;

/** Why a process that claims to be no member is taken to belong to another cluster, if it is. */
function exclusionIn(view: CopyView, outsider: Report): Exclusion | undefined {
  const { self, answers, membership, removed } = view;
  const peers = otherReports(view).filter((report) => {
    const member = claimedRecord(view, report);
    return member !== undefined && isMember(view, member, report);
  });
  const copies = view.copies.flatMap(({ id, peerUrls }) => {
    const original = recordOf(membership, id);
    return original === undefined ? [] : { name: original.name, peerUrls };
  });
  const members = [self, ...peers];
  return exclusionOf(outsider, { answers, recorded: membership.members, members, removed, copies });
}

/** Whether the autopilot may act on this report. */
function isTrusted(view: CopyView, report: Report): boolean {
  if (report.copyOfId !== undefined) return false;
  const member = claimedRecord(view, report);
  if (member !== undefined) return isMember(view, member, report);
  if (exclusionIn(view, report) !== undefined) return false;
  if (!isOfCluster(view, report)) return true;
  // Copies may have formed a quorum of their own, and added members that this cluster has never had.
  const isPossible = (theirs: Claim): boolean => {
    const ours = recordOf(view.membership, theirs.id);
    return ours === undefined || ["recorded", "moved"].includes(placeOf(view, ours, theirs));
  };
  return !isRemembered(view, report) && (report.cluster?.members ?? []).every(isPossible);
}

/** Returns the responses, with the ignored reports replaced by "silent". */
function silencing(answers: Answers, isIgnored: (report: Report) => boolean): Map<string, Answer> {
  const problem = "the process there may be a copy of a member, or belong to another cluster";
  const screened = new Map(answers);
  for (const [url, { report, sinceMs, askedMs }] of answers) {
    if (report !== undefined && isIgnored(report))
      screened.set(url, { kind: "silent", problem, sinceMs, askedMs });
  }
  return screened;
}

/**
 * The responses of the other addresses. A process counts as silent if it is or may be a copy, or was
 * not meant for this cluster.
 */
export function trustedAnswers(view: CopyView): Answers {
  const trusted = silencing(view.answers, (report) => !isTrusted(view, report));
  for (const url of view.self.peerUrls) trusted.delete(url);
  return trusted;
}

/** An empty member has no membership record, so it believes the members on its list. */
export function answersForEmpty({ list }: Report, answers: Answers): Answers {
  const listed = reportsOf(answers).filter((report) => isListedAt(list, report));
  const copies = listed.flatMap((report) => report.copies ?? []);
  return silencing(
    answers,
    (report) => !listed.includes(report) && copies.some((copy) => isSameClaim(copy, report)),
  );
}

/** Whether this member takes Raft requests from the sender. */
export function admits(view: CopyView, sender: Sender): boolean {
  const member = recordOf(view.membership, sender.id);
  if (member !== undefined) {
    // Compare run ids if both are known. The address is weaker evidence, because a copy that
    // listens on all interfaces may still advertise the address of its original.
    const runId = answerOf(view, member)?.report!.runId;
    if (runId !== undefined && sender.runId !== undefined) return runId === sender.runId;
    return isMember(view, member, sender);
  }
  // The sender may have been added while this member was down.
  const answers = answersAt(view, sender.peerUrls);
  const report = answers.find((answer) => answer?.report !== undefined)?.report;
  if (report !== undefined) return isTrusted(view, report);
  const isAsked = answers.some((answer) => answer && answer.askedMs > answer.sinceMs);
  return !isRemembered(view, sender) && (sender.runId === undefined || isAsked);
}

/** The reports of the other members that respond at their recorded addresses. */
export const recordedPeers = (view: CopyView): Report[] =>
  view.membership.members
    .filter(({ id }) => id !== view.membership.id)
    .flatMap((member) => answerOf(view, member)?.report ?? []);

/**
 * Returns the membership with the current addresses. A member that does not serve may have missed a move, so
 * it takes the addresses from a member that serves.
 */
export function currentMembership(view: CopyView): Membership {
  const { self, membership } = view;
  const newer = serves(self) ? undefined : recordedPeers(view).find(serves)?.cluster?.members;
  const members = membership.members.map((member) => {
    const { id, name, peerUrls } = newer?.find((one) => one.id === member.id) ?? member;
    return { id, name, peerUrls };
  });
  return { ...membership, members };
}

/** Returns true if the process was seen running at the same time as the member's original. */
function ranWithOriginal(view: CopyView, member: RecordedMember, report: Report): boolean {
  const original = answerOf(view, member);
  const other = answerOf(view, report);
  if (original === undefined || other === undefined) return false;
  if (isSameClaim(original.report!, report)) return false;
  if (isStopping(original.report!) || isStopping(report)) return false;
  // A stored response may be from a process that has since exited. So each address must have
  // responded again after both processes had appeared.
  return Math.min(original.askedMs, other.askedMs) > Math.max(original.sinceMs, other.sinceMs);
}

/** The id under which a process runs, or would run if it had not found itself to be a copy. */
const claimOf = ({ id, copyOfId, peerUrls }: Report): Claim => ({
  id: copyOfId ?? id,
  peerUrls,
});

/**
 * Returns the copies to remember: those already known, those that other members report, and those
 * that the latest responses reveal.
 */
export function knownCopies(view: CopyView): Claim[] {
  const { membership, copies } = view;
  const seen = otherReports(view).filter((report) => {
    const member = recordOf(membership, claimOf(report).id);
    if (member === undefined) return false;
    return report.copyOfId !== undefined || ranWithOriginal(view, member, report);
  });
  const shared = recordedPeers(view).flatMap((peer) => peer.copies ?? []);
  const all = [...copies, ...shared, ...seen.map(claimOf)];
  return all.filter(
    (copy, index) =>
      all.findIndex((other) => isSameClaim(other, copy)) === index &&
      !membership.members.some((member) => isSameClaim(member, copy)),
  );
}

/** Whether this process has received its own report from its recorded address. */
function respondsAtRecord({ self, answers, membership }: CopyView): boolean {
  const urls = recordOf(membership, membership.id)?.peerUrls ?? [];
  return urls.some((url) => answers.get(bareUrl(url))?.report?.runId === self.runId);
}

/**
 * Classifies this process's own address. Once it is known to be a copy, it remains one until the
 * membership records its address or an operator declares a move.
 */
export function ownPlace(view: CopyView): Place {
  const { self, answers, membership } = view;
  const member = recordOf(membership, membership.id);
  if (member === undefined || respondsAtRecord(view)) return "recorded";
  const atRecord = member.peerUrls.map((url) => answers.get(bareUrl(url)));
  // Every response is fresh here, because this process was running when it asked.
  const original = atRecord.find((answer) => runsAs(view, answer?.report, member.id))?.report;
  if (original !== undefined && !isStopping(original) && !isStopping(self)) return "copy";
  const isKnownCopy =
    self.copyOfId !== undefined || isRemembered(view, { id: member.id, peerUrls: self.peerUrls });
  if (isKnownCopy && !declaresMove(self, member)) return "copy";
  if (!isKnownCopy && overlap(member.peerUrls, self.peerUrls)) return "recorded";
  const hasLeft = atRecord.every((answer) => isVacant(view, member, answer, -Infinity));
  return hasLeft ? "moved" : "unknown";
}

/** The running processes that this member ignores as copies, each with its member's record. */
export const runningCopies = (view: CopyView): { report: Report; member: RecordedMember }[] =>
  otherReports(view).flatMap((report) => {
    const claim = claimOf(report);
    const member = recordOf(view.membership, claim.id);
    const isCopy = member !== undefined && placeOf(view, member, claim) === "copy";
    return isCopy && isOfCluster(view, report) ? { report, member } : [];
  });

/** The empty processes that are not added, because they seem to be meant for another cluster. */
export const excludedNewcomers = (view: CopyView): { report: Report; exclusion: Exclusion }[] =>
  otherReports(view).flatMap((report) => {
    if (!report.isEmpty || claimedRecord(view, report) !== undefined) return [];
    const exclusion = exclusionIn(view, report);
    return exclusion === undefined ? [] : { report, exclusion };
  });
