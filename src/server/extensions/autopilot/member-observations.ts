// Combines the membership with the peers' responses, to say of each member whether it is running,
// silent, or has lost its data.
import type { Member } from "../../../core/membership/index.ts";
import { type ClusterView, isListedAt, type Report } from "./report.ts";
import { type Answers, bareUrl, byName, reportsOf } from "./survey.ts";

export interface MemberObservation {
  readonly member: Member;
  readonly name: string;
  /**
   * - reports: a process responds under the member's id.
   * - withoutAutopilot: a server without the autopilot responds at its address.
   * - wiped: an empty process has its address, or has taken over its name.
   * - silent: none of these.
   */
  readonly presence: "reports" | "withoutAutopilot" | "wiped" | "silent";
  readonly report?: Report;
  /** How long a silent member's addresses have been silent. */
  readonly silentMs: number;
}

export const isVoter = ({ member }: MemberObservation): boolean => !member.isLearner;

export const namesOf = (all: readonly { name: string }[]): string =>
  all.map(({ name }) => name).join(", ");

/** Whether `member add` has created this member, and the empty process will take its id. */
export const isAddedFor = (member: Member, { isEmpty, peerUrls }: Report): boolean =>
  member.name === "" && isEmpty && member.peerUrls.some((url) => peerUrls.includes(url));

/** Returns what is known of each member of `cluster`, by name. `self` is this member's report. */
export function observeMembers(
  cluster: ClusterView,
  self: Report,
  answers: Answers,
  deadAfterMs = 0,
): MemberObservation[] {
  const reports = [self, ...reportsOf(answers)];
  const observe = (member: Member): MemberObservation => {
    const urls = member.peerUrls.map(bareUrl);
    const report = reports.find(
      ({ id, cluster: theirs }) =>
        id === member.id && (theirs === undefined || theirs.clusterId === cluster.clusterId),
    );
    const name = report?.name ?? (member.name || listedName(self, urls));
    const common = { member, name, silentMs: 0 };
    if (report !== undefined) return { ...common, report, presence: "reports" };
    const atAddress = urls.flatMap((url) => answers.get(url) ?? []);
    if (atAddress.some(({ kind }) => kind === "withoutAutopilot"))
      return { ...common, presence: "withoutAutopilot" };
    const times = atAddress.map(({ askedMs, sinceMs }) => Math.max(0, askedMs - sinceMs));
    const silentMs = times.length === 0 ? 0 : Math.min(...times);
    const isExpected = reports.some(
      (one) =>
        one.cluster?.clusterId === cluster.clusterId &&
        isListedAt(one.list, { name, peerUrls: urls }),
    );
    // Decides whether an empty process with the same name replaces this member. One that was
    // removed before, or was already waiting, may instead be the old machine that this member
    // replaced.
    const isSuccessor = ({ hasOldData, peerUrls }: Report): boolean => {
      // The lists may be outdated, so a former member must not take over while this one merely
      // restarts.
      if (!isExpected) return !hasOldData || silentMs >= deadAfterMs;
      const appearedMs = answers.get(peerUrls[0]!)?.sinceMs ?? -Infinity;
      const isNew = atAddress.every(({ sinceMs }) => sinceMs < appearedMs);
      return !hasOldData && (isNew || silentMs >= deadAfterMs);
    };
    const isReplacement = (other: Report): boolean =>
      other.isEmpty &&
      !isAddedFor(member, other) &&
      !cluster.members.some(({ id }) => id === other.id) &&
      ((other.name === name && isSuccessor(other)) ||
        other.peerUrls.some((url) => urls.includes(url)));
    if (reports.some(isReplacement)) return { ...common, presence: "wiped" };
    return { ...common, presence: "silent", silentMs };
  };
  return cluster.members.map(observe).toSorted(byName);
}

/** A member that was added by hand has no name until it starts. */
const listedName = ({ list }: Report, urls: readonly string[]): string =>
  list.find(({ peerUrls }) => peerUrls.some((url) => urls.includes(url)))?.name ?? urls[0] ?? "";
