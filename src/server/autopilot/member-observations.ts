// What is known about each member of a cluster, from the answers of the peer addresses.
import type { Member } from "../../core/membership/index.ts";
import type { ClusterView, Report } from "./report.ts";
import { type Answers, bareUrl, byName, reportsOf } from "./survey.ts";

export interface MemberObservation {
  readonly member: Member;
  readonly name: string;
  /**
   * - reports: one process answers under the member's id.
   * - twice: several do, so a disk was copied.
   * - withoutAutopilot: a server without the autopilot answers at its address.
   * - wiped: an empty process has its name or its address.
   * - silent: none of these.
   */
  readonly presence: "reports" | "twice" | "withoutAutopilot" | "wiped" | "silent";
  readonly report?: Report;
  /** For how long nothing has changed at a silent member's address. */
  readonly silentMs: number;
}

export const quorumOf = (voters: number): number => Math.floor(voters / 2) + 1;

export const isVoter = ({ member }: MemberObservation): boolean => !member.isLearner;

export const namesOf = (all: readonly { name: string }[]): string =>
  all.map(({ name }) => name).join(", ");

/** Whether `member add` has made this member, and the empty process will take its id. */
export const isAddedFor = (member: Member, { isEmpty, takesAddedId, peerUrls }: Report): boolean =>
  member.name === "" &&
  isEmpty &&
  takesAddedId === true &&
  member.peerUrls.some((url) => peerUrls.includes(url));

/** Returns what is known of each member of `cluster`, by name. `self` is this member's report. */
export function observeMembers(
  cluster: ClusterView,
  self: Report,
  answers: Answers,
): MemberObservation[] {
  const reports = [self, ...reportsOf(answers)];
  const observe = (member: Member): MemberObservation => {
    const urls = member.peerUrls.map(bareUrl);
    const own = reports.filter(
      ({ id, cluster: theirs }) =>
        id === member.id && (theirs === undefined || theirs.clusterId === cluster.clusterId),
    );
    const [report] = own;
    const name = report?.name ?? (member.name || listedName(self, urls));
    const seen = { member, name, silentMs: 0 };
    if (report !== undefined) {
      return { ...seen, report, presence: own.length > 1 ? "twice" : "reports" };
    }
    const atAddress = urls.flatMap((url) => answers.get(url) ?? []);
    if (atAddress.some(({ kind }) => kind === "withoutAutopilot"))
      return { ...seen, presence: "withoutAutopilot" };
    const isSuccessor = (other: Report): boolean =>
      other.isEmpty &&
      !isAddedFor(member, other) &&
      !cluster.members.some(({ id }) => id === other.id) &&
      (other.name === name || other.peerUrls.some((url) => urls.includes(url)));
    if (reports.some(isSuccessor)) return { ...seen, presence: "wiped" };
    const times = atAddress.map(({ askedMs, sinceMs }) => Math.max(0, askedMs - sinceMs));
    return { ...seen, presence: "silent", silentMs: times.length === 0 ? 0 : Math.min(...times) };
  };
  return cluster.members.map(observe).toSorted(byName);
}

/** A member that was added by hand has no name until it starts. */
const listedName = ({ list }: Report, urls: readonly string[]): string =>
  list.find(({ peerUrls }) => peerUrls.some((url) => urls.includes(url)))?.name ?? urls[0] ?? "";
