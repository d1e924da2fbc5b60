// Looks at the running cluster: its health, its members' versions and flags, auth, and clients of the v2 API.
import { errorText } from "../../base/index.ts";
import type { Etcd } from "../../client/index.ts";
import { mixedRiskOf } from "../../release/index.ts";
import type { ClusterAccess } from "../connection/index.ts";
import { checkNames, examine, readMetrics, releaseOf, twoVotersAdvice } from "../doctor/index.ts";
import { nameOf, type SeenMember, seenMembers } from "../members/index.ts";
import { isAuthEnabled } from "../trial/index.ts";
import type { Concern, Seen } from "./concern.ts";
import { type FlagOptions, seeRunningFlags } from "./running-flags.ts";
import { v2Concerns, type V2Options } from "./v2-api.ts";

export interface RunningMember {
  readonly id: bigint;
  readonly name: string;
  readonly isLearner: boolean;
  /** etcd's version; undefined if the member does not answer. */
  readonly version: string | undefined;
  readonly isQuorate: boolean;
}

export interface SeenCluster extends Seen {
  readonly members: readonly RunningMember[];
  readonly hasAuth: boolean | undefined;
}

const healthChecks: readonly string[] = [
  "members",
  "leader",
  "progress",
  "data",
  "space",
  "versions",
];
const accessAdvice = "check --endpoints and the TLS flags; with auth on, give --user root";

export async function seeCluster(
  etcd: Etcd,
  options: FlagOptions & V2Options,
): Promise<SeenCluster> {
  const { access } = options;
  let seen: SeenMember[];
  let hasAuth: boolean | undefined;
  const health = await healthConcerns(etcd, access);
  try {
    seen = await seenMembers(etcd, access.commandTimeoutMs);
    hasAuth = await isAuthEnabled(etcd);
    // Only root may list the users, and only root may make the other calls of this check.
    if (hasAuth) await etcd.auth.users();
  } catch (error) {
    const what = `the cluster could not be asked: ${errorText(error)}`;
    const concern: Concern = { kind: "unknown", what, advice: accessAdvice };
    // A member that only refuses this user would pass for one that does not serve.
    const blockers = hasAuth ? [] : health.filter(({ kind }) => kind === "blocker");
    return { members: [], hasAuth, concerns: [...blockers, concern], unseen: [] };
  }
  const read = await Promise.all(seen.map((one) => readMember(one, options)));
  const members = read.map(({ member }) => member);
  const answering = (isQuorate: boolean): SeenMember[] =>
    seen.filter(({ status }, at) => status !== undefined && members[at]!.isQuorate === isQuorate);
  const flags = await seeRunningFlags({ theirs: answering(false), ours: answering(true) }, options);
  const concerns = [
    ...health,
    ...read.flatMap((one) => one.concerns),
    ...versionConcerns(members, { hasAuth }),
    ...sizeConcerns(members),
    ...flags.concerns,
  ];
  return { members, hasAuth, concerns, unseen: flags.unseen };
}

async function healthConcerns(etcd: Etcd, access: ClusterAccess): Promise<Concern[]> {
  const skip = checkNames.filter((name) => !healthChecks.includes(name));
  const { findings } = await examine(etcd, { access, skip });
  return findings.flatMap(({ severity, isUnchecked, member, what, advice }): Concern[] => {
    if (severity === "note" || advice === twoVotersAdvice) return [];
    const kind = isUnchecked ? "unknown" : severity === "critical" ? "blocker" : "note";
    return [{ kind, what: member === undefined ? what : `${member} ${what}`, advice }];
  });
}

async function readMember(
  { member, status, endpoint = "", isLeader }: SeenMember,
  options: V2Options,
): Promise<{ member: RunningMember; concerns: Concern[] }> {
  const name = nameOf(member);
  const page = status
    ? await readMetrics({ name, isLeader }, endpoint, options.access)
    : "it does not answer";
  const isQuorate = typeof page !== "string" && releaseOf(page) !== undefined;
  const { id, isLearner } = member;
  const running = { id, name, isLearner, version: status?.version, isQuorate };
  if (typeof page === "string") {
    // Only 3.5 has a v2 API, and only 3.7 can be Quorate already.
    if (status?.version.startsWith("3.6.")) return { member: running, concerns: [] };
    const what = `what ${name} runs and serves is unknown: ${page}`;
    return { member: running, concerns: [{ kind: "unknown", what, advice: accessAdvice }] };
  }
  const hasV2 = status!.version.startsWith("3.5.");
  return { member: running, concerns: hasV2 ? await v2Concerns(page, endpoint, options) : [] };
}

function sizeConcerns(members: readonly RunningMember[]): Concern[] {
  if (members.length === 1 || goVersionsOf(members).length === 0) return [];
  if (members.filter(({ isLearner }) => !isLearner).length >= 3) return [];
  const what = "with fewer than three voters, the cluster does not serve while a voter restarts";
  return [{ kind: "note", what, advice: "plan for that pause, or add voters first" }];
}

function versionConcerns(
  members: readonly RunningMember[],
  { hasAuth }: { hasAuth: boolean },
): Concern[] {
  const versions = goVersionsOf(members);
  if (members.length === 1) return [];
  const concerns: Concern[] = [];
  if (new Set(versions.map(minorOf)).size > 1) {
    const what = `the members run several minor versions of etcd: ${versions.join(", ")}`;
    concerns.push({ kind: "not-rolling", what, advice: "finish that upgrade first" });
  }
  for (const version of versions) {
    const { differences, safePatch } = mixedRiskOf(version, { hasAuth });
    for (const { request, precaution } of differences) {
      const what = `etcd ${version} and Quorate disagree on ${request}`;
      const advice =
        precaution ?? `to swap one member at a time, first upgrade to ${safePatch} or later`;
      concerns.push({ kind: precaution === undefined ? "not-rolling" : "note", what, advice });
    }
  }
  return concerns;
}

/** The versions of the members that still run Go's etcd. */
export const goVersionsOf = (members: readonly RunningMember[]): string[] => [
  ...new Set(members.flatMap(({ version, isQuorate }) => (isQuorate ? [] : (version ?? [])))),
];

export const minorOf = (version: string): string => version.split(".", 2).join(".");
