// Asks the members how they are, on their peer ports and with this member's certificate. That needs neither a
// quorum nor a user.
import { errorText, id64Hex } from "../../base/index.ts";
import { type Member, parseMembers, quorumOf } from "../../core/membership/index.ts";
import { silentLog } from "../../io/host/index.ts";
import { clientTls, isEmptyTls, type TlsInfo } from "../../io/http/index.ts";
import { parseInitialCluster } from "../../io/initial-cluster/index.ts";
import { parseReport, reportPath } from "../../server/autopilot/index.ts";
import type { Config } from "../../server/config/index.ts";
import { fetchPage, Metrics, type Page } from "../metrics/index.ts";

const answerTimeoutMs = 10_000;

/** A member that runs with data. */
export interface Running {
  readonly kind: "running";
  readonly clusterId: string;
  readonly members: readonly Member[];
  readonly hasLeader: boolean;
  readonly isReady: boolean;
  readonly isLearner: boolean;
  readonly revision: number;
  /** Undefined where the member does not tell. */
  readonly commitIndex?: number | undefined;
  readonly lastTerm?: number;
  readonly lastIndex?: number;
  /** It runs with a --force-new-cluster that its next start would ignore. */
  readonly isForceSpent?: boolean;
}

type State =
  | Running
  | { readonly kind: "empty" }
  /** It does not serve, because it may hold writes that the members of `otherSide` lack. */
  | { readonly kind: "split"; readonly otherSide: readonly string[] }
  /** Its machine refuses the connection. */
  | { readonly kind: "stopped" }
  /** Nothing answers, so it may be running behind a partition. */
  | { readonly kind: "silent"; readonly reason: string }
  /** Something answers, but does not say what it holds. */
  | { readonly kind: "unknown"; readonly reason: string };

export type Peer = State & { readonly name: string; readonly url: string };
export type RunningPeer = Extract<Peer, Running>;

export interface Peers {
  readonly self: Peer;
  readonly others: readonly Peer[];
}

export const isRunning = (peer: Peer): peer is RunningPeer => peer.kind === "running";
export const namesOf = (peers: readonly Peer[]): string => peers.map(({ name }) => name).join(", ");

/** Asks the members of --initial-cluster, and those that only a running member knows of. */
export async function askPeers(config: Config): Promise<Peers> {
  const urls = new Map(
    [...parseInitialCluster(config.initialCluster)].map(([name, all]) => [name, all[0]!]),
  );
  urls.set(config.name, config.advertisePeerUrls[0]!.text);
  const ask = async ([name, url]: [string, string]): Promise<Peer> => ({
    name,
    url,
    ...(await stateAt(url, config)),
  });
  const listed = await Promise.all([...urls].map(ask));
  const further = new Map<string, string>();
  for (const { id, name, peerUrls } of listed.filter(isRunning).flatMap(({ members }) => members)) {
    const [url = ""] = peerUrls;
    const isAsked = [...urls.values()].some((one) => peerUrls.includes(one));
    // A member that has moved is asked at both addresses, unless one has answered.
    const hasAnswered = listed.some(
      (peer) => peer.name === name && !["silent", "stopped"].includes(peer.kind),
    );
    if (!isAsked && !hasAnswered) further.set(name || id64Hex(id), url);
  }
  const more = await Promise.all([...further].map(ask));
  const peers = new Map(listed.map((peer) => [peer.name, peer]));
  for (const peer of more)
    if (!peers.has(peer.name) || peer.kind !== "silent") peers.set(peer.name, peer);
  const self = peers.get(config.name)!;
  return { self, others: [...peers.values()].filter((peer) => peer !== self) };
}

function get(url: string, path: string, info: TlsInfo, isSelfSigned: boolean): Promise<Page> {
  const isTls = /^(?:https|unixs):/.test(url);
  const trusting = {
    ...info,
    insecureSkipVerify: isSelfSigned && isEmptyTls(info),
    allowedCommonNames: [],
    allowedHostnames: [],
  };
  const tls = isTls ? clientTls(trusting, silentLog)() : undefined;
  return fetchPage(url.replace(/\?.*/, ""), path, { tls, timeoutMs: answerTimeoutMs });
}

async function stateAt(url: string, config: Config): Promise<State> {
  const getPeer = (path: string) => get(url, path, config.peerTls, config.peerAutoTls);
  const metricsOf = async ({ clientUrls: [clientUrl] }: Member): Promise<Metrics> => {
    const { status, text } = await get(
      clientUrl ?? "",
      "/metrics",
      config.clientTls,
      config.clientAutoTls,
    );
    if (status !== 200) throw new Error(`/metrics answers with status ${status}`);
    return new Metrics(text);
  };
  const commitIndexOf = (metrics?: Metrics) =>
    metrics?.value("etcd_server_proposals_committed_total");
  try {
    const report = parseReport((await getPeer(reportPath)).text);
    if (report?.isEmpty) return { kind: "empty" };
    if (report?.split)
      return { kind: "split", otherSide: report.split.other.members.map(({ name }) => name) };
    if (report !== undefined) {
      const { cluster, isForceSpent = false } = report;
      const own = cluster?.members.find(({ id }) => id === report.id);
      if (cluster?.revision === undefined || own === undefined)
        return { kind: "unknown", reason: "it is starting, or being repaired" };
      const { members, revision, isReady, lastTerm, lastIndex } = cluster;
      const hasLeader = cluster.leaderId !== 0n;
      const commitIndex = hasLeader
        ? undefined
        : commitIndexOf(await metricsOf(own).catch(() => undefined));
      const view = {
        clusterId: id64Hex(cluster.clusterId),
        members,
        hasLeader,
        isReady,
        isLearner: own.isLearner,
      };
      return { kind: "running", ...view, revision, commitIndex, lastTerm, lastIndex, isForceSpent };
    }
    // A member without the autopilot has no report.
    const { text, headers } = await getPeer("/members");
    const members = parseMembers(text) ?? [];
    const own = members.find(({ peerUrls }) => peerUrls.includes(url));
    if (own === undefined) return { kind: "unknown", reason: "it lists no member at its address" };
    if (own.clientUrls.length === 0) return { kind: "unknown", reason: "it has not served yet" };
    const metrics = await metricsOf(own).catch(errorText);
    if (typeof metrics === "string")
      return { kind: "unknown", reason: `its metrics cannot be read: ${metrics}` };
    const revision = metrics.value("etcd_debugging_mvcc_current_revision");
    if (revision === undefined)
      return { kind: "unknown", reason: "it is starting, or being repaired" };
    const hasLeader = metrics.value("etcd_server_has_leader") === 1;
    const view = {
      clusterId: String(headers["x-etcd-cluster-id"]),
      members,
      hasLeader,
      isReady: hasLeader,
    };
    return {
      kind: "running",
      ...view,
      isLearner: own.isLearner,
      revision,
      commitIndex: commitIndexOf(metrics),
    };
  } catch (error) {
    return stateAfter(error);
  }
}

/** What a failed question says about the member. */
function stateAfter(error: unknown): State {
  const [{ code = "", syscall }, reason] = [
    error as NodeJS.ErrnoException,
    errorText(error).trim(),
  ];
  if (code === "ECONNREFUSED") return { kind: "stopped" };
  // A route that discards or forbids packets fails the connect itself, with EINVAL or EACCES.
  const isSilent =
    syscall === "connect" ||
    reason === "i/o timeout" ||
    /UNREACH|TIMEDOUT|HOSTDOWN|ENOTFOUND|EAI_/.test(code);
  return { kind: isSilent ? "silent" : "unknown", reason };
}

export function peerText(peer: Peer): string {
  const { name } = peer;
  switch (peer.kind) {
    case "running": {
      const role = peer.isLearner ? "a learner" : "a voter";
      const leader = peer.hasLeader ? "with a leader" : "without a leader";
      return `${name} runs ${leader}, as ${role} of cluster ${peer.clusterId} at revision ${peer.revision}`;
    }
    case "empty":
      return `${name} runs without data`;
    case "split":
      return `${name} has stopped serving, because its data differs from that of ${peer.otherSide.join(", ")}`;
    case "stopped":
      return `${name} is stopped, and its machine is up`;
    case "silent":
      return `${name} does not answer: ${peer.reason}`;
    case "unknown":
      return `what ${name} holds is unknown: ${peer.reason}`;
  }
}

/** Another member whose cluster has a quorum of ready voters without this one, if there is such a member. */
export function servingWithout({ others }: Peers): RunningPeer | undefined {
  const ready = others
    .filter(isRunning)
    .filter((peer) => peer.hasLeader && peer.isReady && !peer.isLearner);
  return ready.find(({ clusterId, members }) => {
    const voters = members.filter(({ isLearner }) => !isLearner);
    const up = voters.filter(({ name }) =>
      ready.some((peer) => peer.name === name && peer.clusterId === clusterId),
    );
    return up.length >= quorumOf(voters.length);
  });
}
