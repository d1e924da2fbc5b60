// Decides whether a process that is not a member was meant for this cluster. It is a pure function.
//
// A call proves nothing, because an empty process calls every address that it hears of. A copy of a
// member tells the empty machines of its staging cluster all of production's addresses. Names and
// the token prove nothing either, because staging's configuration is often copied too. So only
// addresses count: the cluster must name the process's address, or the process must name a member's.
import { isListed, isListedAt, type Listed, type RecordedMember, type Report } from "./report.ts";
import { type Answers, bareUrl, overlap } from "./survey.ts";

export interface OutsiderView {
  readonly answers: Answers;
  readonly recorded: readonly RecordedMember[];
  /** The reports of the members, including this one. Copies are not members. */
  readonly members: readonly Report[];
  /** The members that were removed while this one ran. */
  readonly removed: readonly Listed[];
  /** The remembered copies, each with the name of its original. */
  readonly copies: readonly Listed[];
}

/** Why a process is taken to belong to another cluster. */
export type Exclusion = "lists-no-member" | "lists-copy";

const urlsOf = (all: readonly Listed[]): string[] => all.flatMap(({ peerUrls }) => peerUrls);

/** The addresses that the process advertises, and any others at which it responds. */
function addressesOf({ peerUrls }: Report, answers: Answers): string[] {
  const responding = [...answers].filter(([, { report }]) =>
    overlap(report?.peerUrls ?? [], peerUrls),
  );
  return [...peerUrls, ...responding.map(([url]) => url)];
}

function namedBy({ list, cluster, split, restore }: Report): string[] {
  const members = (cluster ?? split?.own)?.members ?? [];
  return [...urlsOf([...list, ...members]), ...(restore?.peerUrls ?? [])];
}

/** Returns why the cluster ignores this process, or undefined if it may act on its report. */
export function exclusionOf(report: Report, view: OutsiderView): Exclusion | undefined {
  const { answers, recorded, members, removed, copies } = view;
  const expected = [...recorded, ...members.flatMap(({ list }) => list)];
  if (overlap(urlsOf(expected), addressesOf(report, answers))) return undefined;
  // A member that has lost its disk is removed before it is added again, and all lists may be outdated.
  if (isListedAt(removed, report)) return undefined;
  const own = [...urlsOf(recorded), ...members.flatMap((one) => addressesOf(one, answers))];
  if (!overlap(own, namedBy(report))) return "lists-no-member";
  // A staging list may still have some of production's addresses, but it also names a copy. Any other
  // unknown address proves nothing, because its member may be the next to move or to be replaced.
  // A replacement must not wait for a copy that is gone, because its cluster is short of a voter.
  // The member that it replaces is removed first, and is then named only by the members' lists.
  const isReplacement = isListed([...expected, ...removed], report.name);
  const responds = (url: string): boolean => answers.get(bareUrl(url))?.report?.isEmpty === false;
  const isCopy = (listed: Listed): boolean =>
    !overlap(own, listed.peerUrls) &&
    isListedAt(copies, listed) &&
    (!isReplacement || listed.peerUrls.some(responds));
  // The process's own entry is left out, because it may be waiting to replace the member with its name.
  const others = report.list.filter(({ name }) => name !== report.name);
  return report.isEmpty && others.some(isCopy) ? "lists-copy" : undefined;
}
