// Decides which members the cluster should have while their --initial-cluster lists differ.
//
// A longer list takes effect at once: any process that lists itself is admitted. A shorter list
// takes effect when all members that it names have it. Each member remembers the names that were
// dropped from its list, which distinguishes a list that has shrunk from one that has not grown
// yet. A dropped name is not admitted, so that no member is added and removed over and over.
import { type Rules, timeouts } from "./options.ts";
import { isListed, type Listed, listsItself, listText, type Report } from "./report.ts";
import type { MemberObservation } from "./member-observations.ts";
import { droppedWait, tokenWait, unlistedWait, type Wait } from "./waits.ts";

const wantsRejoin = (report: Report | undefined): boolean =>
  report !== undefined && report.rejoins && listsItself(report);

/** Returns a remaining member that has taken this name off its list. */
const dropperOf = (name: string, members: readonly Report[]): Report | undefined =>
  members.find((one) => listsItself(one) && one.dropped.includes(name));

/** Whether the list of a member that keeps running lacks this name. */
export const isLeftOut = (name: string, members: readonly Report[]): boolean =>
  members.some((one) => listsItself(one) && !isListed(one.list, name));

/**
 * Returns why an empty process is not admitted, or undefined if it is. Its --initial-cluster-token
 * is compared with the token of `members[0]`.
 */
export function refusalOf(newcomer: Report, members: readonly Report[]): Wait | undefined {
  if (!listsItself(newcomer)) return unlistedWait(newcomer);
  const [first] = members;
  if (first !== undefined && first.token !== newcomer.token) return tokenWait(newcomer, first);
  const dropper = wantsRejoin(newcomer) ? undefined : dropperOf(newcomer.name, members);
  return dropper && droppedWait(newcomer.name, dropper);
}

export class Lists {
  /** The reports of the cluster's members. */
  readonly reports: readonly Report[];
  /** The list on which all its named members agree. Undefined if there is none, or more than one. */
  readonly agreed: readonly Listed[] | undefined;
  readonly #rules: Rules;

  constructor(observations: readonly MemberObservation[], rules: Rules) {
    this.#rules = rules;
    this.reports = observations.flatMap(({ report }) => report ?? []);
    const holds = (one: MemberObservation, list: readonly Listed[]): boolean =>
      one.report === undefined
        ? one.presence === "withoutAutopilot" || one.silentMs >= rules.deadAfterMs
        : listText(one.report.list) === listText(list);
    const agreed = this.reports
      .filter(listsItself)
      .map(({ list }) => list)
      .filter((list) => observations.every((one) => !isListed(list, one.name) || holds(one, list)));
    this.agreed = new Set(agreed.map(listText)).size === 1 ? agreed[0] : undefined;
  }

  /** How many voters there should be at most. */
  get votersMax(): number {
    return Math.max(...this.reports.map(({ voters }) => voters || Infinity));
  }

  /** Whether the member should become a voter. */
  isWanted({ name, report }: MemberObservation): boolean {
    if (report !== undefined) return listsItself(report);
    return this.#isOnAnyList(name);
  }

  /** Why the member should be removed; undefined if it should stay. */
  surplusReason({ member, name, report, silentMs }: MemberObservation): string | undefined {
    if (report?.isStopping && (member.isLearner || isLeftOut(name, this.reports))) {
      return "it is stopping, and is a learner or is missing from a remaining member's --initial-cluster";
    }
    if (wantsRejoin(report)) return undefined;
    const dropper = dropperOf(name, this.reports);
    const isUnwanted = dropper !== undefined || (report !== undefined && !listsItself(report));
    if (isUnwanted && this.agreed !== undefined && !isListed(this.agreed, name)) {
      return "it is not in the --initial-cluster of the remaining members";
    }
    if (dropper !== undefined && silentMs >= timeouts.gone * this.#rules.electionMs) {
      return `it is not responding, and was removed from the --initial-cluster of ${dropper.name}`;
    }
    // As in etcd, a member that was added by hand keeps its place until it has started.
    if (member.name !== "" && silentMs >= this.#rules.deadAfterMs && !this.#isOnAnyList(name)) {
      return "it is not responding, and is not in any member's --initial-cluster";
    }
    return undefined;
  }

  /**
   * Returns the listed members that must join before this surplus member is removed. A mistyped
   * name never joins, so a typo in the list does not cost the cluster a member.
   */
  successorsOf(
    { name, report, silentMs }: MemberObservation,
    joined: readonly MemberObservation[],
  ): Listed[] {
    if (report?.isStopping) return [];
    if (silentMs >= this.#rules.deadAfterMs && !this.#isOnAnyList(name)) return [];
    const [shortest] = this.reports
      .filter((one) => listsItself(one) && !isListed(one.list, name))
      .map(({ list }) => list)
      .toSorted((a, b) => a.length - b.length);
    const list = this.agreed ?? shortest ?? [];
    if (joined.length > Math.min(this.votersMax, list.length)) return [];
    return list.filter((listed) => !joined.some((one) => one.name === listed.name));
  }

  #isOnAnyList(name: string): boolean {
    return this.reports.some(({ list, isStopping }) => !isStopping && isListed(list, name));
  }
}
