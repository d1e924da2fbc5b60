// The queries that a member makes to its configured peers before its first start (etcdserver's
// cluster_util.go). A joining member learns the member IDs. A member of a new cluster checks that
// it has not been bootstrapped before.
import { decodeUtf8, type Id64, id64FromHex, id64Hex, errorText } from "../../base/index.ts";
import { type Member, parseMembers } from "../../core/membership/index.ts";
import type { Log } from "../../io/host/index.ts";
import type { AskPeer, PeerAnswer, PeerQuestion } from "../../io/rafthttp/index.ts";
import { minClusterVersion } from "../../release/index.ts";
import {
  differenceOfUrls,
  namedMembers,
  parseInitialCluster,
  type ResolveHost,
  type Sha1,
} from "../../io/initial-cluster/index.ts";
import {
  askVersions,
  isLessMinor,
  type JoinedCluster,
  minorOf,
  minorText,
} from "../member/index.ts";

export interface JoinOptions {
  readonly ask: AskPeer;
  readonly resolve: ResolveHost;
  readonly log: Log;
  readonly sha1: Sha1;
  readonly name: string;
  readonly initialCluster: string;
  readonly token: string;
  readonly serverVersion: string;
  readonly maxLearners: number;
  readonly requestTimeoutMs: number;
}

interface RemoteCluster {
  readonly clusterId: Id64;
  readonly members: readonly Member[];
}

const membersTimeoutMs = 10_000;
const bootstrappedTimeoutMs = 1000;

const asking = (ask: AskPeer, question: PeerQuestion): Promise<PeerAnswer | Error> =>
  new Promise((resolve) => {
    ask(question, resolve);
  });

/** Fetches the cluster's members and adopts their IDs. Its errors have etcd's wording. */
export async function joinCluster(options: JoinOptions): Promise<JoinedCluster> {
  const named = namedMembers(options, options.sha1);
  const remote = await remoteCluster(options, urlsOfOthers(named.members, options.name), {
    timeoutMs: membersTimeoutMs,
    isLogged: true,
  }).catch((error: unknown) => {
    const why = errorText(error);
    throw new Error(`cannot fetch cluster info from peer urls: ${why}`);
  });
  const members = await assignIds(named.members, remote, options.resolve).catch(
    (error: unknown) => {
      const why = errorText(error);
      throw new Error(`error validating peerURLs ${textOf(remote)}: ${why}`);
    },
  );
  const local = members.find(({ name }) => name === options.name)!;
  const others = members.filter(({ id }) => id !== local.id);
  if (!(await isCompatible(options, others))) {
    throw new Error("incompatible with current running cluster");
  }
  const learners = remote.members.filter(({ isLearner }) => isLearner).length;
  if (learners > options.maxLearners) {
    throw new Error("membership: too many learner members in cluster");
  }
  return { members, local, clusterId: remote.clusterId, remotes: remote.members };
}

/** Returns this member's ID if its peers know it as a member that has already run. */
export async function isAlreadyBootstrapped(options: JoinOptions): Promise<Id64 | undefined> {
  const { members, local } = namedMembers(options, options.sha1);
  try {
    const remote = await remoteCluster(options, urlsOfOthers(members, options.name), {
      timeoutMs: bootstrappedTimeoutMs,
      isLogged: false,
    });
    const known = remote.members.find(({ id }) => id === local.id);
    return known !== undefined && known.clientUrls.length > 0 ? local.id : undefined;
  } catch {
    // The other members may not be running yet.
    return undefined;
  }
}

/** Whether a peer's cluster has had a quorum, and has a member at one of these URLs. */
export async function isInServingCluster(
  options: Pick<JoinOptions, "ask" | "name" | "initialCluster"> & { peerUrls: readonly string[] },
): Promise<boolean> {
  const { ask, name, initialCluster, peerUrls } = options;
  const urls = [...parseInitialCluster(initialCluster)].flatMap(([other, its]) =>
    other === name ? [] : its,
  );
  const knows = async (url: string): Promise<boolean> => {
    const question = { url: `${url}/members`, timeoutMs: bootstrappedTimeoutMs };
    const answer = await asking(ask, { method: "GET", ...question });
    if (answer instanceof Error || answer.status !== 200) return false;
    const members = parseMembers(decodeUtf8(answer.body) ?? "") ?? [];
    return (
      members.some(({ clientUrls }) => clientUrls.length > 0) &&
      members.some((member) => member.peerUrls.some((one) => peerUrls.includes(one)))
    );
  };
  return (await Promise.all(urls.map(knows))).includes(true);
}

const urlsOfOthers = (members: readonly Member[], name: string): string[] =>
  members
    .filter((member) => member.name !== name)
    .flatMap(({ peerUrls }) => peerUrls)
    .toSorted();

/** Fetches the member list from the first peer that gives a valid response. */
async function remoteCluster(
  { ask, log }: JoinOptions,
  urls: readonly string[],
  { timeoutMs, isLogged }: { timeoutMs: number; isLogged: boolean },
): Promise<RemoteCluster> {
  const warn = isLogged ? log.warn.bind(log) : (): void => {};
  for (const url of urls) {
    const address = `${url}/members`;
    const answer = await asking(ask, { method: "GET", url: address, timeoutMs });
    if (answer instanceof Error) {
      warn("failed to get cluster response", { address, error: answer });
      continue;
    }
    const members = parseMembers(decodeUtf8(answer.body) ?? "");
    if (members === undefined) {
      warn("failed to unmarshal cluster response", { address });
      continue;
    }
    const header = answer.header("X-Etcd-Cluster-ID");
    if (!/^[0-9a-f]{1,16}$/i.test(header)) {
      warn("failed to parse cluster ID", { address, header });
      continue;
    }
    if (members.length > 0) return { clusterId: id64FromHex(header), members };
    throw new Error("failed to get raft cluster member(s) from the given URLs");
  }
  throw new Error("could not retrieve cluster information from the given URLs");
}

/** Formats a cluster as Go prints a RaftCluster. */
function textOf({ clusterId, members }: RemoteCluster): string {
  const list = members.map(
    ({ id, peerUrls, isLearner, name, clientUrls }) =>
      `&{ID:${id64Hex(id)} RaftAttributes:{PeerURLs:[${peerUrls.join(" ")}] IsLearner:${isLearner}} ` +
      `Attributes:{Name:${name} ClientURLs:[${clientUrls.join(" ")}]}}`,
  );
  return `{ClusterID:${id64Hex(clusterId)} Members:[${list.join(" ")}] RemovedMemberIDs:[]}`;
}

/**
 * Matches each remote member to a configured one by its peer URLs, and copies its ID
 * (ValidateClusterAndAssignIDs).
 */
async function assignIds(
  named: readonly Member[],
  remote: RemoteCluster,
  resolve: ResolveHost,
): Promise<Member[]> {
  if (remote.members.length !== named.length) throw new Error("member count is unequal");
  const assigned = new Map<Member, Member>();
  for (const existing of remote.members) {
    const own = await memberAt(existing, named, resolve);
    assigned.set(own, { ...own, id: existing.id, isLearner: existing.isLearner });
  }
  return named.map((member) => assigned.get(member) ?? member);
}

async function memberAt(
  { id, peerUrls }: Member,
  named: readonly Member[],
  resolve: ResolveHost,
): Promise<Member> {
  // Resolve host names only if no URLs match literally, because the name of a member that is down
  // may not resolve.
  const urls = peerUrls.toSorted().join(",");
  const same = named.find((one) => one.peerUrls.toSorted().join(",") === urls);
  if (same !== undefined) return same;
  let why: string | undefined;
  for (const one of named) {
    why = await differenceOfUrls(peerUrls, one.peerUrls, resolve);
    if (why === undefined) return one;
  }
  throw new Error(
    `PeerURLs: no match found for existing member (${id64Hex(id)}, [${peerUrls.join(" ")}]), ` +
      `last resolver error (${why})`,
  );
}

/**
 * Returns true if at least one member responds, and all responses have a compatible version
 * (isCompatibleWithCluster).
 */
async function isCompatible(options: JoinOptions, others: readonly Member[]): Promise<boolean> {
  const { ask, log, serverVersion, requestTimeoutMs } = options;
  const versions = await Promise.all(
    others.map(
      (member) =>
        new Promise<{ member: Member; cluster: string | undefined }>((resolve) => {
          askVersions(ask, member, log, requestTimeoutMs, (answer) =>
            resolve({ member, cluster: answer?.cluster }),
          );
        }),
    ),
  );
  const isDowngrading = await downgradeEnabled(options, others);
  const own = minorOf(serverVersion)!;
  // During a downgrade, a joining member finds the cluster one minor version above its own.
  const highest = isDowngrading ? `${own.major}.${own.minor + 1}.0` : minorText(serverVersion);
  const lowest = isDowngrading ? highest : minClusterVersion;
  let isSomebodyThere = false;
  for (const { member, cluster } of versions) {
    if (cluster === undefined) continue;
    const fields = {
      "remote-member-id": id64Hex(member.id),
      "remote-member-cluster-version": cluster,
    };
    if (minorOf(cluster) === undefined) {
      log.warn("failed to parse cluster version of remote member", fields);
      continue;
    }
    const what = "cluster version of remote member is not compatible";
    if (isLessMinor(cluster, lowest)) {
      log.warn(`${what}; too low`, { ...fields, "minimum-cluster-version-supported": lowest });
      return false;
    }
    if (isLessMinor(highest, cluster)) {
      log.warn(`${what}; too high`, { ...fields, "maximum-cluster-version-supported": highest });
      return false;
    }
    isSomebodyThere = true;
  }
  return isSomebodyThere;
}

/** Asks whether a downgrade is enabled. The first response is enough, because it is linearizable. */
async function downgradeEnabled(
  { ask, log, requestTimeoutMs }: JoinOptions,
  others: readonly Member[],
): Promise<boolean> {
  for (const { id, peerUrls } of others) {
    for (const base of peerUrls) {
      const url = `${base}/downgrade/enabled`;
      const answer = await asking(ask, { method: "GET", url, timeoutMs: requestTimeoutMs });
      const text = answer instanceof Error ? "" : (decodeUtf8(answer.body) ?? "");
      if (text === "true" || text === "false") return text === "true";
    }
    log.warn("failed to get downgrade enabled status", { "remote-member-id": id64Hex(id) });
  }
  return false;
}
