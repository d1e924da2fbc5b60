// The keys of a process, in the folder of its machine or environment.
//
//   FOLDER/~status/ID   its status, which outlasts it by some days
//   FOLDER/~alive/ID    an empty key with a short lease
import { groupBy } from "../base/index.ts";
import type { EnvironmentName } from "./application-keys.ts";
import {
  parseReportedSources,
  parseStatus,
  type Reading,
  reportsPrefix,
  type Status,
} from "./status.ts";

/** A process that dies shows as silent after this time. */
export const aliveTtlSeconds = 15;

/** How many statuses of ended processes a folder keeps. */
export const endedProcessesMax = 100;

/** A name cannot contain a tilde, so these prefixes never belong to a longer name. */
export const statusesIn = (folder: string): string => `${folder}~status/`;
export const aliveKeysIn = (folder: string): string => `${folder}~alive/`;

export interface StoredStatus {
  readonly key: string;
  readonly bytes: Uint8Array;
  readonly lease: bigint;
  readonly createRevision: number;
  readonly modRevision: number;
}

export interface Process extends Omit<StoredStatus, "bytes"> {
  readonly id: string;
  readonly folder: string;
  /** Set if the process follows a definition. It is taken from the key, which permissions protect. */
  readonly environment: EnvironmentName | undefined;
  readonly status: Status;
  readonly life: "running" | "stopped" | "silent";
}

/** A running process whose status cannot be read. */
export interface UnknownProcess {
  readonly key: string;
  readonly sources: Pick<Reading, "prefixes" | "keyHashes"> | undefined;
}

function processOf(
  { key, bytes, lease, createRevision, modRevision }: StoredStatus,
  { folder, id, isAlive }: { folder: string; id: string; isAlive: boolean },
): Process | undefined {
  const stored = { key, folder, lease, createRevision, modRevision };
  const status = parseStatus(bytes);
  // Nobody can have delivered a revision before it existed.
  if (status === undefined || status.revision >= stored.modRevision) return undefined;
  const [, app, env] = /^\+([^/]+)\/([^/]+)\/$/.exec(folder.slice(reportsPrefix.length)) ?? [];
  const environment = app === undefined ? undefined : { app, env: env! };
  if (environment === undefined && folder !== `${reportsPrefix}${status.name}/`) return undefined;
  if (status.stopped) return { ...stored, id, environment, status, life: "stopped" };
  return { ...stored, id, environment, status, life: isAlive ? "running" : "silent" };
}

/** A copy without a lease, such as an imported one, stands for no process. */
export function processesOf(keys: readonly StoredStatus[]): {
  processes: Process[];
  unknown: UnknownProcess[];
} {
  const leased = new Map(keys.filter(({ lease }) => lease !== 0n).map((each) => [each.key, each]));
  const processes: Process[] = [];
  const unknown: UnknownProcess[] = [];
  for (const [key, stored] of leased) {
    const [, folder = "", kind, id = ""] = /^(.*\/)~(status|alive)\/([^/]+)$/s.exec(key) ?? [];
    const isAlive = leased.has(aliveKeysIn(folder) + id);
    const process = kind === "status" ? processOf(stored, { folder, id, isAlive }) : undefined;
    const isUnknown = {
      status: process === undefined && isAlive,
      alive: !leased.has(statusesIn(folder) + id),
      other: !/\/~[^/]*$/.test(key),
    }[kind ?? "other"];
    if (process !== undefined) processes.push(process);
    if (isUnknown === true) unknown.push({ key, sources: parseReportedSources(stored.bytes) });
  }
  return { processes, unknown };
}

export const holdsCanary = ({ status }: Process): boolean => (status.canary?.holds ?? 0) > 0;

/** True if the program has been given the request of this revision, or the process has refused that. */
export function hasTried({ status: { canary, rollout } }: Process, revision: number): boolean {
  if (canary?.revision !== revision || ["none", "suspended"].includes(canary.state)) return false;
  return canary.state !== "pending" || rollout === undefined || rollout.step === "trying";
}

/** A status says nothing about the file until its process has delivered or taken something. */
const describesFile = (process: Process): boolean =>
  process.status.revision > 0 || holdsCanary(process);

/** A crash stays on display until a successor has become healthy, or has crashed too. */
const supersedes = (later: Process, ended: Process): boolean =>
  describesFile(later) ||
  (ended.status.exited === true ? later.status.exited === true : !describesFile(ended));

/** A successor has started after the last report. A process reports again when a sibling starts. */
function replaces(later: Process, ended: Process): boolean {
  const since = ended.life === "stopped" ? ended.createRevision : ended.modRevision;
  // A machine of another environment could claim any name.
  const isTrusted = ended.environment === undefined || later.folder === ended.folder;
  return isTrusted && later.createRevision > since && supersedes(later, ended);
}

/** Processes in the same place are siblings, or replace each other. */
export const placeOf = ({ name, host, file }: Pick<Status, "name" | "host" | "file">): string =>
  JSON.stringify([name, host, file]);

/** Returns the ended processes that have a successor in their place. */
export function replacedAmong(processes: readonly Process[]): Set<Process> {
  const places = groupBy(processes, ({ status }) => placeOf(status));
  return new Set(
    [...places.values()].flatMap((same) =>
      same.filter((each) => each.life !== "running" && same.some((other) => replaces(other, each))),
    ),
  );
}

/** Returns the ended processes of one folder whose statuses should go. Those with a canary go last. */
export function surplusAmong(processes: readonly Process[]): Process[] {
  const replaced = replacedAmong(processes);
  const ended = processes.filter(({ life }) => life !== "running");
  const isObsolete = (process: Process): boolean => replaced.has(process) && !holdsCanary(process);
  const rankOf = (process: Process): number =>
    2 * Number(holdsCanary(process)) + Number(process.life === "silent");
  const others = ended
    .filter((process) => !isObsolete(process))
    .toSorted((a, b) => rankOf(b) - rankOf(a) || b.modRevision - a.modRevision);
  return [...ended.filter(isObsolete), ...others.slice(endedProcessesMax)];
}
