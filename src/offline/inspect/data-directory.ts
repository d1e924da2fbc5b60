// Reports what an older etcd has left in a member's data directory, and how startup would handle
// it.
//
// Before 3.6, etcd reads its members from the newest `.snap` file and the log, so the records in
// its database can be wrong for years. For example, 3.5.16 promotes a learner without updating its
// record. We read the members from the database (ADR 0017), so startup first corrects these
// records.
import { join } from "node:path";
import { type Id64, id64Hex } from "../../base/index.ts";
import { admitsLegacyMembers, ClusterRecords } from "../../core/apply/index.ts";
import { type Member, membersText } from "../../core/membership/index.ts";
import { type ConfState, makeConfState } from "../../core/proto/index.ts";
import { FileBackend } from "../../io/backend/index.ts";
import type { Disk } from "../../io/host/index.ts";
import {
  readSnapFile,
  readV2Store,
  type StoredMembership,
  type V2Content,
} from "../../io/snap/index.ts";
import {
  newestSnapshotEntry,
  pickFromWal,
  readIdentity,
  validSnapshotEntries,
  WalError,
  type WalLocation,
} from "../../io/wal/index.ts";
import { type Replayed, replayLog } from "./logged-members.ts";

export interface DirectoryOptions {
  readonly disk: Disk;
  readonly dataDirectory: string;
  /** Default: `member/wal` in the data directory. */
  readonly walDirectory?: string | undefined;
}

export interface Refusal {
  readonly cause: string;
  readonly remedy: string;
  /** The flag that lets the member start anyway. */
  readonly flag?: "quorate-discard-v2-data";
}

export interface Sample {
  readonly count: number;
  readonly examples: readonly string[];
}

export interface DirectoryReport {
  readonly memberId: Id64;
  readonly clusterId: Id64;
  readonly clusterVersion: string | undefined;
  /** Undefined before 3.6. */
  readonly storageVersion: string | undefined;
  /** Whether a member of Quorate made the last commit. */
  readonly isOurs: boolean;
  /** The members as the version that wrote the directory reads them. */
  readonly members: readonly Member[];
  readonly databaseMembers: readonly Member[];
  /**
   * The membership that startup writes over the database's records; undefined if they are trusted.
   */
  readonly correction: StoredMembership | undefined;
  /** In the newest snapshot. */
  readonly v2Keys: Sample;
  /** In the log after that snapshot. */
  readonly v2Writes: Sample;
  /** A member that applies a v2 write exits, unless it discards v2 data. */
  readonly hasUnappliedV2Write: boolean;
  readonly refusals: readonly Refusal[];
}

interface Stored extends StoredMembership {
  readonly storageVersion: string | undefined;
  readonly consistentIndex: number;
  readonly isOurs: boolean;
}

/** The snapshot that the old etcd would start from. */
interface Base {
  readonly index: number;
  readonly content: V2Content;
  readonly confState: ConfState;
}

type Read = Replayed & { readonly base: Base };
type Findings = Partial<
  Pick<DirectoryReport, "correction" | "v2Keys" | "v2Writes" | "hasUnappliedV2Write" | "refusals">
>;

const examplesMax = 5;
const restoreRemedy =
  "save a snapshot of the old etcd, and restore it for every member with Quorate's etcdutl";
const removalRemedy = (id: Id64): string =>
  `start the old etcd and run etcdctl member remove ${id64Hex(id)}, or ${restoreRemedy}`;

/**
 * Writes nothing and takes no lock, so the member may be running. Throws if there is no member's log or
 * database, or one of them is damaged.
 */
export function inspectDataDirectory(options: DirectoryOptions): DirectoryReport {
  const { disk, dataDirectory } = options;
  const directory = options.walDirectory || join(dataDirectory, "member/wal");
  // Ignore the synced mark. If a copy of the old directory was put back over this one, the mark may
  // describe a later log.
  const wal = { disk, directory, ignoresMark: true };
  const snapDirectory = join(dataDirectory, "member/snap");
  const identity = readIdentity(wal);
  if (identity === undefined)
    throw new Error(`${wal.directory} does not contain a readable write-ahead log`);
  const stored = readDatabase(disk, join(snapDirectory, "db"));
  const found = inspectPast(wal, snapDirectory, stored);
  const { correction, v2Keys = sampleOf([]), v2Writes = sampleOf([]) } = found;
  return {
    memberId: identity.id,
    clusterId: identity.clusterId,
    clusterVersion: correction?.clusterVersion ?? stored.clusterVersion,
    storageVersion: stored.storageVersion,
    isOurs: stored.isOurs,
    members: (correction ?? stored).members,
    databaseMembers: stored.members,
    correction,
    v2Keys,
    v2Writes,
    hasUnappliedV2Write: found.hasUnappliedV2Write === true,
    // Never refuse a directory that Quorate has already served.
    refusals: stored.isOurs ? [] : [...(found.refusals ?? []), ...v2Refusals(v2Keys, v2Writes)],
  };
}

function readDatabase(disk: Disk, path: string): Stored {
  const onFailure = (): void => {};
  const backend = FileBackend.open({ disk, path, readOnly: true, isLocked: true, onFailure });
  try {
    const records = new ClusterRecords(backend);
    const storageVersion = records.storageVersion();
    return {
      members: records.members(),
      removed: records.removedIds(),
      clusterVersion: records.clusterVersion(),
      storageVersion: storageVersion === "3.5.0" ? undefined : storageVersion,
      consistentIndex: records.consistentIndex(),
      isOurs: backend.stampedTxid > 0,
    };
  } finally {
    backend.close();
  }
}

function inspectPast(wal: WalLocation, snapDirectory: string, stored: Stored): Findings {
  const { storageVersion, consistentIndex } = stored;
  // etcd 3.5 keeps the storage version of a newer snapshot that it was restored from.
  const isOld = storageVersion === undefined || admitsLegacyMembers(stored.clusterVersion);
  if (stored.isOurs && !isOld) return {};
  const newest = newestSnapshotEntry(wal);
  const newestBase = newest && baseAt(wal.disk, snapDirectory, newest);
  // The restore of etcdctl 3.4 leaves the former cluster's members in a database of any version.
  const isJustRestored =
    newestBase?.index === consistentIndex &&
    newestBase.content.members.length > 0 &&
    newestBase.content.clusterVersion === undefined;
  if (isJustRestored) return { correction: newestBase.content };
  if (newest === undefined || !(isOld || storageVersion === "3.6.0")) return {};
  const read = newestBase
    ? replay(wal, newestBase, stored)
    : replayOlder(wal, snapDirectory, stored);
  if (read === undefined) {
    const cause = `the members are unknown, because the .snap file of entry ${newest.index} is missing or damaged`;
    return isOld ? { refusals: [{ cause, remedy: snapFileRemedy }] } : {};
  }
  const { base, ...replayed } = read;
  const v2 = {
    v2Keys: sampleOf(base.content.keys),
    v2Writes: sampleOf(replayed.v2Writes),
    hasUnappliedV2Write: replayed.hasUnappliedV2Write,
  };
  if (isOld) {
    const refusals = mislistedLearners(base, replayed, stored);
    return { ...v2, correction: replayed.membership, refusals };
  }
  // A database that a received one is about to replace says nothing about the members.
  if (consistentIndex < base.index) return v2;
  const refusals = disagreements(stored.members, replayed.membership.members);
  // A database that is ahead of the log may contain membership changes that the log does not have yet.
  if (refusals.length > 0 && !logReaches(wal, base, consistentIndex)) return v2;
  return { ...v2, refusals };
}

function logReaches(wal: WalLocation, base: Base, index: number): boolean {
  if (index === base.index) return true;
  return pickFromWal(wal, index - 1, (entry) => entry.index === index || undefined).length > 0;
}

const snapFileRemedy =
  "remove this member and add it again with an empty directory, or restore its member/snap/db " +
  "with etcdutl snapshot restore --skip-hash-check";

function baseAt(
  disk: Disk,
  snapDirectory: string,
  at: { term: number; index: number },
): Base | undefined {
  if (at.index === 0) {
    const content = {
      members: [],
      removed: [],
      clusterVersion: undefined,
      keys: [],
      mislisted: [],
    };
    return { index: 0, content, confState: makeConfState() };
  }
  const snapshot = readSnapFile(disk, snapDirectory, at);
  const content = snapshot && readV2Store(snapshot);
  const confState = snapshot?.metadata?.confState;
  return content && confState && { index: at.index, content, confState };
}

/**
 * Like etcd, falls back to an older snapshot (Snapshotter.LoadNewestAvailable). Returns undefined
 * if the log cannot be read from there.
 */
function replayOlder(wal: WalLocation, snapDirectory: string, stored: Stored): Read | undefined {
  try {
    for (const entry of validSnapshotEntries(wal).toReversed()) {
      const base = baseAt(wal.disk, snapDirectory, entry);
      if (base !== undefined) return replay(wal, base, stored);
    }
  } catch (error) {
    if (!(error instanceof WalError)) throw error;
  }
  return undefined;
}

function replay(wal: WalLocation, base: Base, stored: Stored): Read {
  const inRaft = new Set([...base.confState.voters, ...base.confState.learners]);
  const members = base.content.members.filter(({ id }) => inRaft.has(id));
  const replayed = replayLog({
    wal,
    after: base.index,
    base: { ...base.content, members },
    upTo: stored.consistentIndex,
    knownIds: new Set([...stored.members.map(({ id }) => id), ...stored.removed]),
  });
  return { base, ...replayed };
}

/**
 * After `member update`, early versions list a learner as a voter and let it serve clients, but it
 * has no vote. Neither role is safe for us to take. The versions without that bug update the
 * database's record, so an update that leaves the URLs as they were does not show which version
 * applied it.
 */
function mislistedLearners(base: Base, replayed: Replayed, stored: Stored): Refusal[] {
  const isSame = (one: Member, other: Member): boolean =>
    membersText([one]) === membersText([other]);
  const refusal = (id: Id64, verb: string): Refusal => ({
    cause: `${id64Hex(id)} ${verb} listed as a voter but has no vote, because it was updated while it was a learner`,
    remedy: removalRemedy(id),
  });
  const inSnapshot = base.content.mislisted.filter((id) =>
    replayed.membership.members.some((member) => member.id === id),
  );
  const inLog = replayed.updatedLearners.flatMap(({ before, now }) => {
    if (inSnapshot.includes(now.id)) return [];
    if (!stored.members.some((one) => isSame(one, now))) return [refusal(now.id, "is")];
    return isSame(before, now) ? [refusal(now.id, "may be")] : [];
  });
  return [...inSnapshot.map((id) => refusal(id, "is")), ...inLog];
}

/** etcd 3.6 lists the members of its database, but counts votes by its log. Both must agree. */
function disagreements(listed: readonly Member[], counted: readonly Member[]): Refusal[] {
  const roleIn = (members: readonly Member[], id: Id64): string => {
    const member = members.find((one) => one.id === id);
    if (member === undefined) return "no member";
    return member.isLearner ? "a learner" : "a voter";
  };
  return [...new Set([...listed, ...counted].map(({ id }) => id))].flatMap((id) => {
    const [inDatabase, inLog] = [roleIn(listed, id), roleIn(counted, id)];
    if (inDatabase === inLog) return [];
    const cause = `${id64Hex(id)} is ${inDatabase} in the database, but ${inLog} in the log`;
    // etcd 3.6 panics when it applies the removal of a member that its v2 store lacks.
    if (inLog === "no member")
      return [
        { cause, remedy: `${restoreRemedy}. Do not run member remove, which crashes etcd 3.6` },
      ];
    return [{ cause, remedy: inDatabase === "no member" ? restoreRemedy : removalRemedy(id) }];
  });
}

const sampleOf = (all: readonly string[]): Sample => ({
  count: all.length,
  examples: all.slice(0, examplesMax),
});

function v2Refusals(keys: Sample, writes: Sample): Refusal[] {
  const flag = "quorate-discard-v2-data";
  const such = ({ count, examples }: Sample): string =>
    `${count}, such as ${JSON.stringify(examples[0])}`;
  const causes = [
    ...(keys.count > 0 ? [`the snapshot contains v2 keys (${such(keys)})`] : []),
    ...(writes.count > 0
      ? [`the log contains v2 writes (unexpected non-metadata legacy v2 requests: ${such(writes)})`]
      : []),
  ];
  const remedy =
    "start the old etcd and move the data that you need to the v3 API, " +
    `then discard the v2 data with --${flag}`;
  return causes.map((cause) => ({ cause, remedy, flag }));
}
