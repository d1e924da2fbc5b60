// Decides whether a running member still belongs to the cluster that should serve.
//
// A member can be left behind by a removal, by --force-new-cluster on another member, or by a
// restore. What it does then depends on whether its data is still needed. If it was removed, it
// sets its files aside and may rejoin as a new member. If it may hold writes that the other side
// lacks, it stops serving and keeps its files in place. That is called a "split". These are pure
// functions.
import { zeroId } from "../../../base/index.ts";
import { type Member, quorumOf } from "../../../core/membership/index.ts";
import { hasEveryFork, supersedingFork } from "./forks.ts";
import { lineageOf, mayOutnumber, replacerOf } from "./lineage.ts";
import {
  type Fork,
  hasMember,
  isListed,
  type Report,
  serves,
  type Side,
  type Split,
} from "./report.ts";
import { type Answers, bareUrl, reportsOf } from "./survey.ts";

export type Standing =
  | { readonly kind: "member" }
  /** A forced side has replaced this member's, and does not serve yet. */
  | { readonly kind: "superseded" }
  /** This member was removed, and the remaining cluster has every write that this member has. */
  | { readonly kind: "removed" }
  /** This member may hold writes that the other side lacks. It must stop serving and keep its files. */
  | { readonly kind: "split"; readonly other: Side; readonly isReplaced?: true };

export interface StandingView {
  readonly self: Report;
  readonly answers: Answers;
  /** A peer has refused this member's Raft messages, because it was removed. */
  readonly isRefused: boolean;
  readonly holdsNothingAfter: (fork: Fork) => boolean;
}

function sideOf({ cluster }: Report): Side {
  const { clusterId, members, revision, keyCount } = cluster!;
  return { clusterId, members, revision, keyCount };
}

/**
 * Describes the other side of a split. Its revision and key count are left out if the reporting
 * member is not ready, because it may still be replaying its log.
 */
function otherSideOf(report: Report): Side {
  const { clusterId, members, isReady } = report.cluster!;
  return isReady ? sideOf(report) : { clusterId, members };
}

/** False while the member is bootstrapping a cluster that has not become ready yet. */
const hasServed = ({ founding, cluster }: Report): boolean => !founding || cluster!.isReady;

export function standingOf(view: StandingView): Standing {
  const { self, answers } = view;
  const running = reportsOf(answers).filter(({ cluster }) => cluster !== undefined);
  const replacer = replacerOf(self, running);
  if (replacer !== undefined)
    return { kind: "split", other: otherSideOf(replacer), isReplaced: true };
  const peers = running.filter(({ cluster }) => cluster!.clusterId === self.cluster!.clusterId);
  const foreign = running.filter(
    (one) => !peers.includes(one) && hasServed(one) && hasServed(self),
  );
  const rivals = rivalsAmong(foreign, self);
  const larger = rivals.find((one) => isOutnumbered(self, one, rivals));
  if (larger !== undefined) return { kind: "split", other: otherSideOf(larger) };
  const others = peers.filter(({ cluster }) => !hasMember(cluster, self.id));
  const forked = others.flatMap((peer) => {
    const fork = supersedingFork(self.forks, peer.forks);
    return fork === undefined ? [] : { peer, fork };
  });
  const lacking = forked.find(({ fork }) => !view.holdsNothingAfter(fork));
  if (lacking !== undefined) return { kind: "split", other: otherSideOf(lacking.peer) };
  if (forked.some(({ peer }) => serves(peer))) return { kind: "removed" };
  const removal = removalOf(view, others);
  return removal.kind === "member" && forked.length > 0 ? { kind: "superseded" } : removal;
}

/**
 * Returns the members of other clusters that may stop `self` by outnumbering its cluster. A restore
 * may cover only some machines of a cluster, so one member that may not stop `self` exempts them all.
 */
function rivalsAmong(foreign: readonly Report[], self: Report): Report[] {
  const exempt = foreign
    .filter((one) => !mayOutnumber(lineageOf(one)!, lineageOf(self)!))
    .map(({ cluster }) => cluster!.clusterId);
  return foreign.filter(({ cluster }) => !exempt.includes(cluster!.clusterId));
}

/** Decides whether this member was removed, in the case that no recorded fork explains it. */
function removalOf({ self, answers, isRefused }: StandingView, others: Report[]): Standing {
  const { members, removedId, revision = 0 } = self.cluster!;
  // A member that has applied its own removal was part of the lineage that removed it.
  const hasApplied = removedId === self.id;
  const witness = others.find(
    (peer) =>
      serves(peer) &&
      peer.cluster!.removedId === self.id &&
      (hasApplied || hasEveryFork(peer.forks, self.forks)),
  );
  if (witness !== undefined) {
    const isAhead = revision > (witness.cluster!.revision ?? Infinity);
    if (!hasApplied && (isAhead || servesApart(self, witness, answers)))
      return { kind: "split", other: sideOf(witness) };
    return { kind: "removed" };
  }
  const plain = members.filter(({ peerUrls }) =>
    peerUrls.some((url) => answers.get(bareUrl(url))?.kind === "withoutAutopilot"),
  );
  if (!isRefused || plain.length === 0) return { kind: "member" };
  if (hasApplied) return { kind: "removed" };
  // A server without the autopilot cannot say whether it was forced. Wait for any peer that can.
  if (others.some(({ cluster }) => cluster!.removedId === self.id)) return { kind: "member" };
  return { kind: "split", other: { clusterId: self.cluster!.clusterId, members: plain } };
}

/**
 * Returns true if removed members form a quorum of their own and serve clients. That happens when
 * old copies of their disks are started. It remains true after one of them has stopped for this
 * reason.
 */
function servesApart(self: Report, witness: Report, answers: Answers): boolean {
  const reports = [self, ...reportsOf(answers)];
  if (reports.some(({ split }) => hasMember(split?.own, self.id))) return true;
  const voters = self.cluster!.members.filter(({ isLearner }) => !isLearner);
  const apart = reports.filter(
    (one) =>
      voters.some(({ id }) => id === one.id) &&
      !hasMember(witness.cluster, one.id) &&
      hasMember(one.cluster, self.id) &&
      serves(one),
  );
  return apart.length >= quorumOf(voters.length);
}

/**
 * Returns true if the cluster of `rival` has more members than this one, counting a name that both
 * claim for the rival. In a tie, the side that serves wins, and if both do, the lower cluster id.
 */
function isOutnumbered(self: Report, rival: Report, foreign: readonly Report[]): boolean {
  const { clusterId } = rival.cluster!;
  const namesUs = ({ list }: Report): boolean =>
    list.some(
      ({ name, peerUrls }) =>
        name === self.name && peerUrls.some((url) => self.peerUrls.includes(url)),
    );
  const theirs = foreign.filter(
    (one) =>
      one.cluster!.clusterId === clusterId &&
      one.token === self.token &&
      (isListed(self.list, one.name) || namesUs(one)),
  );
  const ours = self.cluster!.members.filter(({ name }) => !isListed(theirs, name));
  if (ours.length === 0 || theirs.length === 0) return false;
  if (theirs.length !== ours.length) return theirs.length > ours.length;
  return serves(rival) && (!serves(self) || clusterId < self.cluster!.clusterId);
}

/**
 * Whether the other side has gone, so that a member which has stopped for a split may run again. Each
 * member of that side must have lost its data, or be unlisted and silent.
 */
export function isSplitOver(self: Report, answers: Answers): boolean {
  const { own, other, isReplaced } = self.split!;
  if (isReplaced) return false;
  const reports = reportsOf(answers);
  const isOtherSide = ({ id, cluster, forks }: Report): boolean =>
    hasMember(other, id) ||
    (own.clusterId === other.clusterId
      ? cluster !== undefined && supersedingFork(self.forks, forks) !== undefined
      : cluster?.clusterId === other.clusterId);
  if (reports.some(isOtherSide)) return false;
  const isSilent = (url: string): boolean => answers.get(bareUrl(url))?.kind === "silent";
  return other.members.every(({ name, peerUrls }) => {
    const report = reports.find((one) => one.name === name);
    if (report !== undefined) return report.id !== zeroId;
    return !isListed(self.list, name) && peerUrls.every(isSilent);
  });
}

/** Updates the split of a stopped member. A restore may have replaced its data since it stopped. */
export function currentSplit(self: Report, answers: Answers): Split {
  const split = self.split!;
  const replacer = replacerOf(self, reportsOf(answers));
  const isRecorded = split.isReplaced && split.other.clusterId === replacer?.cluster!.clusterId;
  if (replacer === undefined || isRecorded) return withOtherFigures(split, answers);
  return { own: split.own, other: otherSideOf(replacer), isReplaced: true };
}

/** Adds the figures of the other side, if they were unknown and one of its members is ready now. */
export function withOtherFigures(split: Split, answers: Answers): Split {
  const { other } = split;
  const ready = reportsOf(answers).find(
    ({ id, cluster }) => hasMember(other, id) && cluster?.isReady,
  );
  if (other.revision !== undefined || ready === undefined) return split;
  return { ...split, other: { ...sideOf(ready), members: other.members } };
}

/**
 * Describes a split. A side's member list may still name machines that now belong to the other
 * side, so those are left out.
 */
export function splitOf(self: Report, other: Side, answers: Answers): Split {
  const reports = [self, ...reportsOf(answers)];
  const isReplaced = ({ id, name }: Member): boolean =>
    reports.some((one) => one.name === name && one.id !== id && one.id !== zeroId);
  const theirs = other.members.filter((one) => one.name !== self.name && !isReplaced(one));
  const own = sideOf(self);
  const ours = own.members.filter(
    (one) => !isReplaced(one) && !theirs.some(({ id }) => id === one.id),
  );
  return { own: { ...own, members: ours }, other: { ...other, members: theirs } };
}
