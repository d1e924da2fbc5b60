// The few facts of a recovery that a later run cannot observe. They are stored with the data that they
// concern, so they go away when that data is lost or moved aside.
import { existsSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { readIfExists, removeFile, writeDurably } from "../machine/index.ts";
import type { ForceRecord, OwnData, RestoreChoice } from "./facts.ts";
import type { LocalMember } from "./local-member.ts";
import {
  siblingDirectories,
  clusterIdIn,
  databaseOf,
  type Directories,
  memberOf,
} from "./member-data.ts";

/** The file `member/recovery`. */
interface DataRecord {
  readonly clusterId: string | undefined;
  /** `databaseMs` is the modification time of the restored database, which the first start changes. */
  readonly restored?: (RestoreChoice & { readonly databaseMs: number }) | undefined;
  readonly force?: ForceRecord | undefined;
}

/** Release 0.5.0 stored its list of steps in this file. Those steps are never resumed. */
const oldPlanFile = "/etc/etcd/recovery.json";

export interface OldPlan {
  readonly command: string;
  readonly begun: string;
  readonly done: readonly string[];
  readonly isFinished: boolean;
  readonly details: Pick<RestoreChoice, "timeline" | "at" | "revision" | "bump"> & {
    readonly clusterId?: string;
  };
}

const recordFile = (directories: Directories): string => join(memberOf(directories), "recovery");
const pendingFile = (member: LocalMember): string =>
  siblingDirectories(member, "pending-restore.json").dataDirectory;

/**
 * Reads a record, and ignores a damaged one. That is safe, because a run without its record starts
 * from the beginning, with all checks.
 */
function read<Content>(path: string): Content | undefined {
  try {
    return (JSON.parse(readIfExists(path) ?? "null") as Content | null) ?? undefined;
  } catch {
    return undefined;
  }
}

function write(path: string, content: object): void {
  const owner = statSync(dirname(path), { throwIfNoEntry: false });
  writeDurably(path, `${JSON.stringify(content, undefined, 2)}\n`, 0o600, owner);
}

/** The force or restore that 0.5.0 made on the data of this cluster, which must not be repeated. */
export function recordOfOldPlan(old: OldPlan | undefined, clusterId: string): DataRecord {
  if (old?.details?.clusterId !== clusterId) return { clusterId };
  const { command, details } = old;
  const begunMs = Date.parse(old.begun);
  if (!command.startsWith("quorate recover restore"))
    return old.done.includes("commit")
      ? { clusterId, force: { begunMs, otherIds: [] } }
      : { clusterId };
  const unrecorded = { backupState: "", clusterIds: [], ownRevision: 0, databaseMs: 0 };
  return { clusterId, restored: { ...details, ...unrecorded, command, begunMs } };
}

function readDataRecord(member: LocalMember, clusterId: string): DataRecord {
  const record = read<DataRecord>(recordFile(member));
  return record?.clusterId === clusterId ? record : recordOfOldPlan(read(oldPlanFile), clusterId);
}

export function readRecords(
  member: LocalMember,
  clusterId: string,
): Pick<OwnData, "restored" | "force"> {
  const { restored, force } = readDataRecord(member, clusterId);
  const hasStarted = statSync(databaseOf(member)).mtimeMs !== restored?.databaseMs;
  return { restored: restored && { ...restored, hasStarted }, force };
}

export function writeForceRecord(member: LocalMember, force: ForceRecord): void {
  write(recordFile(member), { ...readDataRecord(member, clusterIdIn(member) ?? ""), force });
}

/** Marks the force as done, and drops the member's earlier state, which no longer describes it. */
export function completeForceRecord(member: LocalMember): void {
  const { force } = readDataRecord(member, clusterIdIn(member) ?? "");
  if (force?.before === undefined) return;
  const { begunMs, otherIds } = force;
  writeForceRecord(member, { begunMs, otherIds, isRestartDue: true });
}

export function recordStop(member: LocalMember): void {
  const force = read<DataRecord>(recordFile(member))?.force;
  if (force?.isRestartDue) writeForceRecord(member, { ...force, isRestartDue: false });
}

export function writeRestoreRecord(staged: Directories, choice: RestoreChoice): void {
  const restored = { ...choice, databaseMs: statSync(databaseOf(staged)).mtimeMs };
  write(recordFile(staged), { clusterId: clusterIdIn(staged), restored } satisfies DataRecord);
}

export const readPendingRestore = (member: LocalMember): RestoreChoice | undefined =>
  read(pendingFile(member));

export const writePendingRestore = (member: LocalMember, choice: RestoreChoice): void =>
  write(pendingFile(member), choice);

export function removePendingRestore(member: LocalMember): void {
  if (existsSync(pendingFile(member))) removeFile(pendingFile(member));
}

/**
 * Marks a plan of 0.5.0 as finished. After a rollback, 0.5.0 would otherwise resume it on data that
 * has changed since.
 */
export function closeOldPlan(): void {
  const old = read<OldPlan>(oldPlanFile);
  if (old?.isFinished === false) write(oldPlanFile, { ...old, isFinished: true });
}
