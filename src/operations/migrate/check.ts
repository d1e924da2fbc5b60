// Puts together what was seen of the cluster, the settings and the directory, and chooses the way.
import { isAbsolute } from "node:path";
import type { Etcd } from "../../client/index.ts";
import { apiVersion, clientChangesSince } from "../../release/index.ts";
import type { Config } from "../../server/config/index.ts";
import type { ClusterAccess } from "../connection/index.ts";
import type { MemberSettings } from "../member-settings/index.ts";
import { goVersionsOf, minorOf, type SeenCluster, seeCluster } from "./cluster.ts";
import type { Concern } from "./concern.ts";
import { type SeenDirectory, seeDirectory } from "./directory.ts";
import { seeSettings } from "./settings.ts";
import { stepsOf, type Swap } from "./steps.ts";

export interface CheckOptions {
  /** Undefined if the cluster is not to be asked. */
  readonly cluster: { readonly etcd: Etcd; readonly access: ClusterAccess } | undefined;
  readonly settings: MemberSettings | undefined;
  /** These replace the directories that the settings name. */
  readonly dataDirectory: string | undefined;
  readonly walDirectory: string | undefined;
}

export interface MigrationReport {
  /** The safe way. "done" means that every member runs Quorate. */
  readonly way: Swap | "done" | "blocked" | "unknown";
  /** With the way "unknown": the way against which nothing was found so far, if the version is known. */
  readonly likelyWay?: Swap;
  /** Those of Go's etcd. A directory alone shows only the minor version. */
  readonly versions: readonly string[];
  /** Worst first. */
  readonly concerns: readonly Concern[];
  readonly steps: readonly string[];
  readonly wayBack: readonly string[];
  readonly clientChanges: readonly string[];
  readonly unseen: readonly string[];
}

const kinds = ["blocker", "unknown", "not-rolling", "note"];
const supported = ["3.5", "3.6", "3.7"];

export async function checkMigration(options: CheckOptions): Promise<MigrationReport> {
  const settings = options.settings && (await seeSettings(options.settings));
  const directory = directoryOf(options, settings?.config);
  const hasNextFlags = options.settings !== undefined && hasCommandLine(options.settings);
  const discardsV2Data = settings?.config?.discardsV2Data === true;
  const cluster =
    options.cluster &&
    (await seeCluster(options.cluster.etcd, {
      access: options.cluster.access,
      hasNextFlags,
      discardsV2Data,
    }));
  const running = goVersionsOf(cluster?.members ?? []);
  const stored = directory?.report?.clusterVersion;
  const isAsked = (cluster?.members.length ?? 0) > 0;
  const versions = isAsked ? running : stored === undefined ? [] : [minorOf(stored)];
  const minors = versions.map(minorOf).toSorted();
  const concerns = [
    ...[cluster, settings, directory].flatMap((seen) => seen?.concerns ?? []),
    ...crossConcerns(cluster, directory, minors),
    // Settings that are refused may well name a directory.
    ...(directory === undefined && (settings === undefined || settings.config !== undefined)
      ? missingDirectory(cluster, minors)
      : []),
    ...clusterVersionConcerns(cluster, stored),
    ...learnerLimitConcerns(settings?.config, minors),
    ...passwordConcerns(options.settings, cluster),
  ].toSorted((a, b) => kinds.indexOf(a.kind) - kinds.indexOf(b.kind));
  const has = (kind: Concern["kind"]): boolean => concerns.some((one) => one.kind === kind);
  const count = (isAsked ? cluster! : directory?.report)?.members.length;
  const swap = count === 1 ? "single" : has("not-rolling") ? "stopped" : "rolling";
  const isDone = isAsked && versions.length === 0;
  const way = has("blocker") ? "blocked" : has("unknown") ? "unknown" : isDone ? "done" : swap;
  const [minor] = way === "blocked" ? [] : minors;
  // Without the patch release, all changes since the first one may apply.
  const since = isAsked ? versions : versions.map((version) => `${version}.0`);
  return {
    way,
    ...(way === "unknown" && minor !== undefined && { likelyWay: swap }),
    versions,
    concerns,
    ...(minor === undefined
      ? { steps: [], wayBack: [] }
      : stepsOf(swap, minor, settings?.usesFile)),
    clientChanges: clientChangesSince(since, { hasAuth: cluster?.hasAuth ?? true }),
    unseen: [
      ...(cluster?.unseen ?? [
        "the running cluster: its health, patch releases and auth (--endpoints)",
      ]),
      ...(settings?.unseen ?? ["the member's variables and configuration file (--settings)"]),
      ...(directory === undefined ? ["the member's data directory (--data-dir)"] : []),
      ...(count === 1
        ? []
        : [`the directories and settings of ${othersThan(directory)}: run the check on each`]),
      "which clients you run, and whether the member's memory limit suffices (docs/migration.md)",
    ],
  };
}

function othersThan(directory: SeenDirectory | undefined): string {
  const report = directory?.report;
  const name = report?.members.find(({ id }) => id === report.memberId)?.name;
  return name ? `the members other than ${name}` : "the other members";
}

/** An environment file or a configuration file leaves open which flags the member is started with. */
function hasCommandLine({ kind, argv }: MemberSettings): boolean {
  if (kind === "configuration file") return argv.length > 1;
  return kind !== "environment file" || argv.length > 0;
}

/** A relative or default directory of the settings depends on where the member starts, so it is not guessed. */
function directoryOf(options: CheckOptions, config: Config | undefined): SeenDirectory | undefined {
  const named = config?.given.has("data-dir") && isAbsolute(config.dataDirectory);
  const dataDirectory = options.dataDirectory ?? (named ? config?.dataDirectory : undefined);
  if (dataDirectory === undefined) return undefined;
  return seeDirectory({
    dataDirectory,
    walDirectory: options.walDirectory ?? config?.walDirectory,
    discardsV2Data: config?.discardsV2Data === true,
  });
}

/** What follows from the parts together. */
function crossConcerns(
  cluster: SeenCluster | undefined,
  directory: SeenDirectory | undefined,
  minors: readonly string[],
): Concern[] {
  const concerns: Concern[] = [];
  const add = (kind: Concern["kind"], what: string, advice: string): void =>
    void concerns.push({ kind, what, advice });
  const report = directory?.report;
  for (const minor of new Set(minors.filter((one) => !supported.includes(one)))) {
    const advice = "Quorate takes over from 3.5, 3.6 and 3.7, so go to one of those first";
    add("blocker", `the cluster runs etcd ${minor}`, advice);
  }
  if (report === undefined) return concerns;
  if (cluster === undefined) {
    if (report.clusterVersion === undefined)
      add("unknown", "the directory does not say which version wrote it", "give --endpoints");
    if (report.members.length > 1) {
      const what =
        "the cluster was not asked, so it is unknown whether its members can run beside Quorate";
      add("not-rolling", what, "give --endpoints");
    }
  } else if (
    cluster.members.length > 0 &&
    !cluster.members.some(({ id }) => id === report.memberId)
  ) {
    const what = "the data directory belongs to no member of this cluster";
    add("unknown", what, "check --endpoints and --data-dir");
  }
  return concerns;
}

function missingDirectory(cluster: SeenCluster | undefined, minors: readonly string[]): Concern[] {
  if (cluster !== undefined && minors.every((one) => one === apiVersion)) return [];
  const what = "no data directory was examined, and an old one can hold v2 keys or wrong members";
  return [
    {
      kind: "unknown",
      what,
      advice:
        "run the check on each member's machine, with its own --data-dir; a relative path in the settings is not used",
    },
  ];
}

/** What is held is the cluster version, so it must be the one that the members run. */
function clusterVersionConcerns(
  cluster: SeenCluster | undefined,
  stored: string | undefined,
): Concern[] {
  const members = cluster?.members ?? [];
  const minors = goVersionsOf(members).map(minorOf);
  if (stored === undefined || minors.length === 0 || minors.includes(minorOf(stored))) return [];
  if (members.some(({ isQuorate }) => isQuorate)) return [];
  const what = `the cluster version is ${minorOf(stored)}, but the members run etcd ${minors[0]}`;
  const advice =
    "finish or cancel the downgrade, if there is one; otherwise check again in a few seconds";
  return [{ kind: "blocker", what, advice }];
}

/** etcd 3.5 ignores this variable or key, and each of its members refuses a second learner. */
function learnerLimitConcerns(config: Config | undefined, minors: readonly string[]): Concern[] {
  if (config === undefined || config.maxLearners <= 1 || !minors.includes("3.5")) return [];
  const what = `max-learners is ${config.maxLearners}, but etcd 3.5 admits one, so the members could differ`;
  return [{ kind: "blocker", what, advice: "remove it until you have confirmed the swap" }];
}

/** Go's etcd ignores Bitnami's variable, and Quorate's first start obeys it. */
function passwordConcerns(
  settings: MemberSettings | undefined,
  cluster: SeenCluster | undefined,
): Concern[] {
  const name = ["ETCD_ROOT_PASSWORD", "ETCD_ROOT_PASSWORD_FILE"].find(
    (one) => settings?.environment[one],
  );
  if (name === undefined || cluster?.hasAuth === true) return [];
  const what = `if auth is off, ${name} enables it at Quorate's first start, and clients then need a login`;
  const advice = "enable auth before the swap, or remove the variable";
  return [{ kind: cluster?.hasAuth === false ? "blocker" : "note", what, advice }];
}
