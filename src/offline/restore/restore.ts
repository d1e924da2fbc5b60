// Makes a new member's directory from a snapshot (etcdutl's snapshot/v3_snapshot.go).
import { createHash } from "node:crypto";
import { lookup } from "node:dns/promises";
import { emptyBytes, id64Hex, urlProblem } from "../../base/index.ts";
import { ClusterRecords } from "../../core/apply/index.ts";
import { revisionKey, setScheduledCompaction } from "../../core/mvcc/index.ts";
import type { FileBackend } from "../../io/backend/index.ts";
import type { Host, Log } from "../../io/host/index.ts";
import {
  checkAdvertised,
  type InitialMembers,
  initialMembers,
  type ResolveHost,
} from "../../io/initial-cluster/index.ts";
import {
  assertSound,
  clearBucket,
  commitAll,
  newestRevision,
  openBackend,
  openDatabase,
} from "../database-file.ts";
import { checkFileType } from "../foreign-file.ts";
import { copySnapshot } from "./copy-snapshot.ts";
import { firstTerm, writeFirstLog } from "./first-log.ts";
import { Staging } from "./staging.ts";

export interface RestoreOptions extends FounderOptions, Host {
  readonly log: Log;
  readonly snapshotPath: string;
  /** Must be missing or empty. */
  readonly dataDirectory: string;
  /** Default: `member/wal` in the data directory. It must not exist yet. */
  readonly walDirectory?: string | undefined;
  /** For a file copied from a data directory, which has no checksum. Its pages are checked instead. */
  readonly skipHashCheck?: boolean;
  /** Raises the newest revision by this amount, and marks all up to it as compacted. */
  readonly revisionBump?: number;
  /** Only logged: files are read here, never mapped. */
  readonly initialMemoryMapBytes?: number;
  readonly progress?: (copied: number, total: number) => void;
}

/**
 * Makes the directories of one member, whole and durable or not at all. Every member of a cluster is made
 * from the same snapshot and `initialCluster`, under its own name.
 */
export async function restoreSnapshot(options: RestoreOptions): Promise<void> {
  const { disk, log, snapshotPath, dataDirectory } = options;
  const founders = await foundersOf(options);
  const walDirectory = options.walDirectory ?? `${dataDirectory}/member/wal`;
  checkFileType(disk, snapshotPath, "open");
  const staging = new Staging({ disk, dataDirectory, walDirectory });
  const fields = {
    path: snapshotPath,
    "wal-dir": walDirectory,
    "data-dir": dataDirectory,
    "snap-dir": `${dataDirectory}/member/snap`,
    "initial-memory-map-size": options.initialMemoryMapBytes ?? 0,
  };
  try {
    log.info("restoring snapshot", fields);
    await restoreInto(staging, options, founders);
    staging.commit();
  } catch (error) {
    staging.discard();
    throw error;
  }
  for (const { id, peerUrls, isLearner } of founders.members) {
    log.info("added member", {
      "cluster-id": id64Hex(founders.clusterId),
      "local-member-id": "0",
      "added-peer-id": id64Hex(id),
      "added-peer-peer-urls": peerUrls,
      "added-peer-is-learner": isLearner,
    });
  }
  log.info("restored snapshot", fields);
}

/** Throws as `restoreSnapshot` would about the flags and the directories, before there is a snapshot. */
export async function checkRestore(
  options: FounderOptions & Pick<RestoreOptions, "disk" | "dataDirectory" | "walDirectory">,
): Promise<void> {
  const { disk, dataDirectory, walDirectory = `${dataDirectory}/member/wal` } = options;
  await foundersOf(options);
  new Staging({ disk, dataDirectory, walDirectory }).discard();
}

async function restoreInto(
  { snapDirectory, walDirectory }: Staging,
  options: RestoreOptions,
  founders: InitialMembers,
): Promise<void> {
  const { disk, snapshotPath, skipHashCheck = false } = options;
  // Open the snapshot before gigabytes are copied. Its first pages show whether it is truncated.
  (await openDatabase({ disk, path: snapshotPath, readOnly: true, isLocked: true })).close();
  const path = `${snapDirectory}/db`;
  const { progress } = options;
  await copySnapshot({ disk, from: snapshotPath, to: path, skipHashCheck, progress });
  if (skipHashCheck) await assertSound({ disk, path, name: snapshotPath });
  await writeInitialMembers(options, path, founders);
  await writeFirstLog({ ...options, founders, snapDirectory, walDirectory });
}

// The first members of a restored cluster, from flags read as a member reads them.

interface FounderOptions {
  /** Name of the member being restored. It must appear in `initialCluster`. */
  readonly name: string;
  /** `name=url,name=url` */
  readonly initialCluster: string;
  readonly initialClusterToken: string;
  readonly peerUrls: readonly string[];
}

const sha1 = (bytes: Uint8Array): Uint8Array => createHash("sha1").update(bytes).digest();

/** Names are looked up only where the flags spell a URL differently. */
const resolveHost: ResolveHost = async (host) => (await lookup(host)).address;

/** Throws with etcd's text when the flags do not fit together. */
async function foundersOf(options: FounderOptions): Promise<InitialMembers> {
  const { name } = options;
  const peerUrls = options.peerUrls.map((url) => url.trim());
  for (const url of peerUrls) {
    const problem = urlProblem(url);
    if (problem !== undefined) throw new Error(problem);
  }
  const founders = membersOf(options);
  await checkAdvertised({ name, peerUrls }, founders.local.peerUrls, resolveHost);
  return founders;
}

function membersOf({ name, initialCluster, initialClusterToken }: FounderOptions): InitialMembers {
  try {
    return initialMembers({ name, initialCluster, token: initialClusterToken }, sha1);
  } catch (error) {
    // Tools omit the prefix that a starting member adds to this message.
    throw new Error((error as Error).message.replace(/^error setting up initial cluster: /, ""));
  }
}

// Rewrites a database's cluster records, so that a new cluster can start from it.
/** Replaces the members, and sets the consistent index to the last founding entry. */
async function writeInitialMembers(
  { disk, log, revisionBump = 0 }: RestoreOptions,
  path: string,
  founders: InitialMembers,
): Promise<void> {
  const newest = revisionBump > 0 ? await newestRevision(disk, path) : 0;
  const backend = await openBackend({ disk, path, onlyGrows: true });
  try {
    log.info("Trimming membership information from the backend...");
    for (const bucket of ["members", "members_removed"] as const) clearBucket(backend, bucket);
    if (revisionBump > 0) bump(backend, newest, revisionBump, log);
    const records = new ClusterRecords(backend);
    for (const member of founders.members) records.saveMember(member);
    records.saveConsistentIndex(founders.members.length, firstTerm);
    await commitAll(backend);
  } finally {
    backend.close();
  }
}

/**
 * Skips over the lost revisions, so that clients cannot confuse new ones with them. Their watches get
 * "compacted".
 */
function bump(backend: FileBackend, newest: number, amount: number, log: Log): void {
  const revision = newest + amount;
  if (!Number.isSafeInteger(revision)) {
    throw new Error(`--bump-revision=${amount} is too much: there are no revisions beyond 2^53`);
  }
  log.info("bumping latest revision", {
    "latest-revision": newest,
    "bump-amount": amount,
    "new-latest-revision": revision,
  });
  backend.put("key", revisionKey(revision, 0), emptyBytes);
  log.info("marking revision compacted", { revision });
  setScheduledCompaction(backend, revision);
}
