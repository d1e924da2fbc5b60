// What a snapshot file holds (etcdutl's snapshot status).
import {
  bytesFromLatin1,
  crc32c,
  InvariantError,
  parseVersion,
  quoteBytes,
  quoteCharacter,
} from "../../base/index.ts";
import {
  isTombstoneKey,
  KeyValueView,
  mainOfKey,
  revisionKeyLength,
  subOfKey,
  tombstoneKeyLength,
  TreeIndex,
} from "../../core/mvcc/index.ts";
import type { Database, DatabaseView } from "../../io/bbolt/index.ts";
import type { Disk } from "../../io/host/index.ts";
import { type LockOptions, openDatabase, withFileName } from "../database-file.ts";
import { checkPages } from "../soundness.ts";
import { UnusableFileError } from "../foreign-file.ts";

export interface SnapshotStatus {
  /** CRC-32C over the names of all buckets, their keys and values. */
  readonly hash: number;
  /** The newest revision; 0 for a database without records. */
  readonly revision: number;
  /** Keys that exist at that revision. */
  readonly totalKeys: number;
  /** Up to the last page that may be in use; free pages count. */
  readonly totalBytes: number;
  /** Storage version, such as `3.7.0`; empty before etcd 3.6. */
  readonly version: string;
}

/** Checks the file's pages first. Throws DiskError or UnusableFileError; the file stays as it is. */
export async function snapshotStatus(
  file: { readonly disk: Disk; readonly path: string } & LockOptions,
): Promise<SnapshotStatus> {
  const database = await openDatabase({ ...file, readOnly: true });
  try {
    return withFileName(file.path, () => statusOf(database, file.path));
  } finally {
    database.close();
  }
}

function statusOf(database: Database, path: string): SnapshotStatus {
  checkPages(database, path);
  const { view } = database;
  const records = new Records(path);
  let hash = 0;
  for (const name of view.bucketNames()) {
    hash = crc32c(hash, bytesFromLatin1(name));
    const isKeySpace = name === "key";
    view.scan(view.bucket(name)!, (bytes, keyStart, valueStart, valueEnd) => {
      // Keys and values are adjacent here, in the order in which they are hashed.
      hash = crc32c(hash, bytes, keyStart, valueEnd);
      if (isKeySpace) records.take(bytes, keyStart, valueStart, valueEnd);
    });
  }
  return {
    hash,
    revision: records.newest,
    totalKeys: records.keys,
    totalBytes: database.size,
    version: storageVersionOf(view),
  };
}

function storageVersionOf(view: DatabaseView): string {
  const text = view.get(view.bucket("meta")!, bytesFromLatin1("storageVersion"))?.toString() ?? "";
  return parseVersion(text) === undefined ? "" : text;
}

/** Counts keys as the records come, in the order of their revisions. */
class Records {
  newest = 0;
  readonly #path: string;
  readonly #index = new TreeIndex();
  readonly #view = new KeyValueView();
  readonly #change = { main: 0, sub: 0, leased: false };

  constructor(path: string) {
    this.#path = path;
  }

  get keys(): number {
    return this.#index.liveCount;
  }

  take(bytes: Buffer, keyStart: number, valueStart: number, valueEnd: number): void {
    const key = bytes.subarray(keyStart, valueStart);
    const problem = revisionProblem(key);
    if (problem !== undefined) {
      throw this.#damage(`cannot parse revision key: ${quoteBytes(key)} err: ${problem}`);
    }
    const [main, sub] = [mainOfKey(key), subOfKey(key)];
    this.newest = main;
    const view = this.#view;
    try {
      view.read(bytes, valueStart, valueEnd);
    } catch (error) {
      if (!(error instanceof InvariantError)) throw error;
      throw this.#damage(`cannot unmarshal value, key: ${quoteBytes(key)} err: ${error.fact}`);
    }
    if (isTombstoneKey(key)) return this.#index.restoreTombstone(view.key, main, sub);
    this.#change.main = main;
    this.#change.sub = sub;
    this.#index.restorePut(view.key, this.#change, view.createRevision, view.version);
  }

  #damage(what: string): UnusableFileError {
    const where = `error during bucket key iteration, name: "key" err: ${what}`;
    return new UnusableFileError(`${where}\n${this.#path} is damaged`);
  }
}

/** etcd's error text for a key that is not a revision (mvcc/revision.go BytesToBucketKey). */
function revisionProblem(key: Buffer): string | undefined {
  if (key.length !== revisionKeyLength && key.length !== tombstoneKeyLength) {
    return `invalid revision length: ${key.length}`;
  }
  const separator = String.fromCharCode(key[8]!);
  if (separator !== "_") return `invalid separator in bucket key: ${quoteCharacter(separator)}`;
  const [main, sub] = [key.readBigInt64BE(0), key.readBigInt64BE(9)];
  if (main < 0n || sub < 0n) return `negative revision: main=${main} sub=${sub}`;
  const isCountable = [main, sub].every((count) => Number.isSafeInteger(Number(count)));
  return isCountable ? undefined : `a revision beyond 2^53: main=${main} sub=${sub}`;
}
