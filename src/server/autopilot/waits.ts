// What the autopilot waits for, in the words of the log and of the doctor.
import type { ClusterView, Report } from "./report.ts";
import { isVoter, namesOf, quorumOf, type Sighting } from "./sightings.ts";

export interface Wait {
  readonly reason:
    | "founding"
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
}

export const wait = (reason: Wait["reason"], what: string, advice: string): Wait => ({
  reason,
  what,
  advice,
});

const logEnd = ({ report }: Sighting): ClusterView | undefined => report?.cluster;

/** Orders as Raft does: by the last term, then by the last index. */
const newestFirst = (a: Sighting, b: Sighting): number =>
  (logEnd(b)?.lastTerm ?? 0) - (logEnd(a)?.lastTerm ?? 0) ||
  (logEnd(b)?.lastIndex ?? 0) - (logEnd(a)?.lastIndex ?? 0);

/** Explains a cluster without a leader. */
export function leaderlessWait(sightings: readonly Sighting[]): Wait {
  const voters = sightings.filter(isVoter);
  const wiped = voters.filter(({ presence }) => presence === "wiped");
  const silent = voters.filter(({ presence }) => presence === "silent");
  const [newest] = sightings.filter((one) => isVoter(one) && logEnd(one)).toSorted(newestFirst);
  const survivor = newest === undefined ? "a member that has data" : newest.name;
  const rearm = newest?.report?.isForceSpent
    ? `restart ${survivor} without its --force-new-cluster, which counts only once; then `
    : "";
  const force =
    `${rearm}copy the data directory of ${survivor}, and start it once with --force-new-cluster; the ` +
    "others then join it. Its newest writes may be missing. Or restore a backup";
  if (wiped.length > 0 && voters.length - wiped.length < quorumOf(voters.length)) {
    const first =
      silent.length > 0 ? `start ${namesOf(silent)}, which may have newer data; then ` : "";
    const what =
      `${wiped.length} of ${voters.length} voters have lost their data (${namesOf(wiped)}), ` +
      "so no leader can be elected; no new cluster is founded";
    return wait("quorum-lost", what, first + force);
  }
  if (silent.length === 0) {
    return wait("no-quorum", "no leader is elected yet", "check the network between the members");
  }
  return wait(
    "no-quorum",
    `there is no leader, and these voters do not answer: ${namesOf(silent)}`,
    `start them. If they are gone for good, ${force}`,
  );
}

export const unlistedWait = ({ name }: Report): Wait =>
  wait(
    "surplus",
    `${name} is not in its own --initial-cluster`,
    "stop it, or add it to the list of every member",
  );

export const droppedWait = (name: string, dropper: Report): Wait =>
  wait(
    "surplus",
    `${name} runs, but was taken off the list of ${dropper.name}`,
    "stop it, or add it to the list of every member",
  );

export const tokenWait = (newcomer: Report, member: Report): Wait =>
  wait(
    "conflict",
    `${newcomer.name} has another --initial-cluster-token than ${member.name}`,
    "give all members of one cluster the same token",
  );
