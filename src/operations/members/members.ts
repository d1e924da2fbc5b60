// Each member of a cluster, where it answers and what it says of itself.
import { escapeForTerminal } from "../../base/index.ts";
import {
  type ClusterMember,
  type Etcd,
  isPermissionDenied,
  type MemberStatus,
} from "../../client/index.ts";

export interface SeenMember {
  readonly member: ClusterMember;
  /** Where it answered, or was last asked. */
  readonly endpoint: string | undefined;
  /** Undefined when it does not answer. */
  readonly status: MemberStatus | undefined;
  readonly isLeader: boolean;
}

export const memberPatienceMs = 3000;

export const nameOf = ({ name, id }: ClusterMember): string =>
  escapeForTerminal(name) || id.toString(16);

/**
 * Asks the endpoints that the command was given, and for members that are not among them the URLs that they
 * told the cluster. Needs no quorum.
 */
export async function seenMembers(
  etcd: Etcd,
  patienceMs = memberPatienceMs,
): Promise<SeenMember[]> {
  const ask = async (endpoint: string): Promise<[string, MemberStatus] | undefined> => {
    try {
      return [endpoint, await etcd.maintenance.status({ endpoint, timeoutMs: patienceMs })];
    } catch (error) {
      if (isPermissionDenied(error)) throw error;
      return undefined;
    }
  };
  const answers = await Promise.all(etcd.endpoints.map(ask));
  const [newest] = answers
    .filter((answer) => answer?.[1].isLearner === false)
    .toSorted((a, b) => b![1].raftAppliedIndex - a![1].raftAppliedIndex);
  const members = await etcd.cluster.members({ serializable: true, endpoint: newest?.[0] });
  const asked = new Set(etcd.endpoints.map(withoutScheme));
  const seen = await Promise.all(
    members.map(async (member) => {
      let found = answers.find((answer) => answer?.[1].memberId === member.id);
      for (const url of member.clientUrls) {
        if (found !== undefined || asked.has(withoutScheme(url))) continue;
        // A URL such as localhost may lead to another member from here.
        const answer = await ask(url);
        if (answer?.[1].memberId === member.id) found = answer;
      }
      return { member, endpoint: found?.[0] ?? member.clientUrls[0], status: found?.[1] };
    }),
  );
  const leader = leaderOf(seen.flatMap(({ status }) => status ?? []));
  return seen.map((one) => ({ ...one, isLeader: one.member.id === leader }));
}

const withoutScheme = (url: string): string => url.replace(/^https?:\/\//, "");

/** The leader according to the member with the newest term. */
function leaderOf(statuses: readonly MemberStatus[]): bigint | undefined {
  const newest = statuses.toSorted((a, b) => b.raftTerm - a.raftTerm)[0];
  return newest === undefined || newest.leaderId === 0n ? undefined : newest.leaderId;
}
