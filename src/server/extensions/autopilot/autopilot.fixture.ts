// Reports and responses for the tests of the decisions. A member's name is one letter, which is
// also its host name.
import type { Member } from "../../../core/membership/index.ts";
import type { Rules } from "./options.ts";
import type { Report } from "./report.ts";
import type { Answer } from "./survey.ts";

export const rules: Rules = {
  voters: 0,
  deadAfterMs: 30_000,
  rejoins: false,
  stopTimeoutMs: 0,
  electionMs: 1000,
  maxLearners: 1,
  mayBootstrap: true,
};

export const urlOf = (name: string): string => `http://${name}:2380`;
export const idOf = (name: string): bigint => BigInt(name.charCodeAt(0));

/** Capital letters are learners. */
const membersOf = (names: string): Member[] =>
  Array.from(names, (letter) => {
    const name = letter.toLowerCase();
    return {
      id: idOf(name),
      name,
      peerUrls: [urlOf(name)],
      isLearner: letter !== name,
      clientUrls: [],
    };
  });

export const empty = (name: string, list: string, more: Partial<Report> = {}): Report => ({
  name,
  peerUrls: [urlOf(name)],
  token: "",
  list: Array.from(list, (one) => ({ name: one, peerUrls: [urlOf(one)] })),
  dropped: [],
  voters: 0,
  rejoins: false,
  isEmpty: true,
  id: 1000n + idOf(name),
  hasOldData: false,
  forks: [],
  ...more,
});

/** A ready member of a cluster that `a` leads. */
export function running(
  name: string,
  list: string,
  members: string,
  more: Partial<Report> = {},
): Report {
  const state = { leaderId: idOf("a"), isReady: true, lastTerm: 0, lastIndex: 0, removedId: 0n };
  const cluster = { clusterId: 1n, members: membersOf(members), ...state };
  return empty(name, list, { isEmpty: false, id: idOf(name), cluster, ...more });
}

/**
 * Returns responses that have not changed for a minute. `silent` names the members that do not
 * respond, and `plain` those that run without the autopilot.
 */
export function answersOf(
  reports: readonly Report[],
  silent = "",
  plain = "",
): Map<string, Answer> {
  const times = { sinceMs: 0, askedMs: 60_000 };
  return new Map<string, Answer>([
    ...Array.from(silent, (name) => [urlOf(name), { kind: "silent", ...times }] as const),
    ...Array.from(plain, (name) => [urlOf(name), { kind: "withoutAutopilot", ...times }] as const),
    ...reports.map(
      (report) => [report.peerUrls[0]!, { kind: "report", report, ...times }] as const,
    ),
  ]);
}
