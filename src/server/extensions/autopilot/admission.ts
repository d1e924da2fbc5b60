// Decides what a member without data does: bootstrap a cluster, join one, or wait. It is a pure
// function.
import { assert, type Id64 } from "../../../base/index.ts";
import type { Member } from "../../../core/membership/index.ts";
import type { ClusterOrigin } from "../../member/index.ts";
import { replacerOf, restoreOf } from "./lineage.ts";
import { refusalOf } from "./lists.ts";
import { addedIdOf } from "./manual-changes.ts";
import { type Rules, timeouts } from "./options.ts";
import {
  type Fork,
  type InitialCluster,
  hasMember,
  listsItself,
  listText,
  type Report,
  type Restore,
} from "./report.ts";
import { type Answers, reportsOf } from "./survey.ts";
import { namesOf, observeMembers } from "./member-observations.ts";
import { leaderlessWait, type Objection, unlistedWait, wait, type Wait } from "./waits.ts";
import { supersedingFork } from "./forks.ts";

/** The cluster in which an empty member starts. */
export interface Admission extends InitialCluster {
  readonly local: Member;
  /**
   * True if this member bootstraps the cluster, and so writes the first entries itself. Otherwise
   * it gets them from the leader.
   */
  readonly isBootstrapping: boolean;
}

/**
 * Returns the options for `bootstrap`. Under the autopilot, the flags alone never bootstrap a
 * cluster.
 */
export function clusterOriginOf(admission: Admission | undefined): ClusterOrigin {
  if (admission?.isBootstrapping) return { initialClusterState: "new", initial: admission };
  const joined = admission && { ...admission, remotes: admission.members };
  return { initialClusterState: "existing", joined };
}

export type EmptyStep =
  /** All members are empty, and this one chooses the first voters. */
  | { readonly kind: "propose"; readonly members: readonly Member[] }
  | { readonly kind: "found"; readonly cluster: InitialCluster }
  | {
      readonly kind: "join";
      readonly cluster: InitialCluster;
      readonly forks: readonly Fork[];
      readonly restore: Restore | undefined;
    }
  /** The id was added and removed again before this member started under it. It needs a new one. */
  | { readonly kind: "renew" }
  /** `member add` has created this id for the member's address. */
  | { readonly kind: "adopt"; readonly id: Id64 }
  | { readonly kind: "wait"; readonly wait: Wait };

export interface EmptyView {
  readonly self: Report;
  readonly answers: Answers;
  readonly rules: Rules;
  /** For how long this process has listened on its peer addresses. */
  readonly listenedMs: number;
  /** Consulted only when this member would otherwise help to bootstrap a cluster. */
  readonly objection?: Objection | undefined;
}

export function decideEmpty(view: EmptyView): EmptyStep {
  const { self, answers } = view;
  const reports = reportsOf(answers);
  if (reports.some(({ cluster }) => cluster?.removedId === self.id)) return { kind: "renew" };
  for (const { founding } of reports) {
    if (!hasMember(founding, self.id)) continue;
    // This member checks its own objection, because the proposer may run without the flag that
    // raises it. Once the new cluster serves, it is too late to object.
    const objection = reports.some(({ cluster }) => cluster?.isReady)
      ? undefined
      : view.objection?.();
    return objection ? { kind: "wait", wait: objection } : { kind: "found", cluster: founding! };
  }
  for (const report of reports) {
    const { cluster, forks } = report;
    if (replacerOf(report, reports) !== undefined) continue;
    const isSuperseded = reports.some(
      (one) =>
        one.cluster?.clusterId === cluster?.clusterId &&
        one.cluster?.isReady &&
        supersedingFork(forks, one.forks),
    );
    if (hasMember(cluster, self.id) && !isSuperseded)
      return {
        kind: "join",
        cluster: cluster!,
        forks,
        restore: restoreOf(cluster!.clusterId, reports),
      };
  }
  const addedId = addedIdOf(self, reports);
  if (addedId !== undefined) return { kind: "adopt", id: addedId };
  const obstacle = listsItself(self)
    ? (clusterWait(view, reports) ??
      dataWait(view) ??
      view.objection?.() ??
      bootstrapWait(view, reports))
    : unlistedWait(self);
  if (obstacle !== undefined) return { kind: "wait", wait: obstacle };
  const members = self.list.slice(0, self.voters || undefined).map(({ name }): Member => {
    const { id, peerUrls } = [self, ...reports].find((one) => one.name === name)!;
    return { id, name, peerUrls, isLearner: false, clientUrls: [] };
  });
  assert(members[0]?.id === self.id, "the member that proposes a cluster is its first voter");
  assert(
    reports.every(({ isEmpty }) => isEmpty),
    "a cluster is proposed only if no member has reported data",
  );
  return { kind: "propose", members };
}

/**
 * Explains why a running cluster has not added this member. Undefined if no running member has
 * responded.
 */
function clusterWait({ self, answers }: EmptyView, reports: readonly Report[]): Wait | undefined {
  const running = reports.filter(({ cluster }) => cluster !== undefined);
  if (running.length === 0) return undefined;
  if (running.some(({ cluster }) => cluster!.leaderId !== 0n)) {
    // The leader waits for nothing, and logs nothing, if it has never reached this member.
    const advice =
      `if this persists, check that the members can reach it at ${self.peerUrls.join(", ")}, ` +
      "and then check what the leader is waiting for";
    return (
      refusalOf(self, running) ??
      wait("admission", `${self.name} has no data and is waiting to be added as a learner`, advice)
    );
  }
  const [newest] = running
    .map(({ cluster }) => cluster!)
    .toSorted((a, b) => b.lastIndex - a.lastIndex);
  return leaderlessWait(observeMembers(newest!, self, answers));
}

/**
 * Explains why data may exist somewhere, which forbids a bootstrap. Returns undefined only if every
 * known address has reported that it has none, and the flags allow a bootstrap.
 */
function dataWait({ self, answers, rules, objection }: EmptyView): Wait | undefined {
  const unknown = (what: string, advice: string): Wait =>
    wait("founding", `not bootstrapping a cluster: ${what}`, advice);
  const all = [...answers];
  const silent = all.filter(([, { kind }]) => kind === "silent");
  if (silent.length > 0) {
    const urls = silent.map(([url, { problem }]) => (problem ? `${url} (${problem})` : url));
    const advice = "start every listed member, and check its address and its peer certificate";
    return unknown(
      `these addresses are not responding, and may have data: ${urls.join(", ")}`,
      advice,
    );
  }
  const plain = all.filter(([, { kind }]) => kind === "withoutAutopilot").map(([url]) => url);
  if (plain.length > 0) {
    const advice = "start at least one voter of that cluster with --quorate-autopilot";
    return unknown(`servers without the autopilot are running at ${plain.join(", ")}`, advice);
  }
  const reports = [self, ...all.map(([, { report }]) => report!)];
  const holder = reports.find(({ isEmpty }) => !isEmpty);
  if (holder !== undefined) return unknown(`${holder.name} has data`, "wait until it has started");
  const former = reports.find(({ hasOldData }) => hasOldData);
  if (former !== undefined) {
    const advice = "restore a backup, or empty that data directory to start without data";
    return unknown(`${former.name} has files from an earlier cluster in member/removed`, advice);
  }
  if (rules.mayBootstrap) return undefined;
  // The bootstrap guard has better advice, because it knows which backup to restore.
  return (
    objection?.() ?? unknown("--initial-cluster-state is existing", "start a member that has data")
  );
}

function bootstrapWait(view: EmptyView, reports: readonly Report[]): Wait | undefined {
  const { self, answers, rules, listenedMs } = view;
  const all = [self, ...reports];
  for (const { name } of self.list) {
    const named = all.filter((one) => one.name === name);
    if (named.length !== 1) {
      const what = `not bootstrapping a cluster: ${named.length} members are using the name ${name}`;
      return wait("conflict", what, "check each member's --name and --initial-advertise-peer-urls");
    }
  }
  const differing = self.list
    .map(({ name }) => all.find((one) => one.name === name)!)
    .filter((one) => listText(one.list) !== listText(self.list) || one.token !== self.token);
  if (differing.length > 0) {
    const what = `not bootstrapping a cluster: the flags of ${self.name} differ from those of ${namesOf(differing)}`;
    const advice = "give all members the same --initial-cluster and --initial-cluster-token";
    return wait("lists-differ", what, advice);
  }
  // Responses arrive at different times. If every address was polled again after the last response
  // changed, then there was a moment at which all members were empty at once.
  const allSeenMs = Math.max(...[...answers.values()].map(({ sinceMs }) => sinceMs));
  const isConfirmed = [...answers.values()].every(({ askedMs }) => askedMs > allSeenMs);
  const founder = self.list[0]!.name;
  const hasListened = listenedMs >= timeouts.listen * rules.electionMs;
  if (founder === self.name && isConfirmed && hasListened) return undefined;
  const advice = `if this persists, check what ${founder} is waiting for`;
  return wait(
    "founding",
    `all members are empty, and ${founder} will bootstrap the cluster`,
    advice,
  );
}
