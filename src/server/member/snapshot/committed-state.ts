// The log position of a member's database. Snapshots are sent with it, and a start checks it against
// the log.
import type { ConfState } from "../../../core/raft/index.ts";
import { DamageError } from "../damage-error.ts";
import type { Booted } from "../start/bootstrap.ts";
import type { Member } from "../../../core/membership/index.ts";
import { encodeV2Store, type StoredMembership } from "../../../io/snap/index.ts";

/** The last entry and the membership that a commit of the database includes. */
export interface CommittedState {
  readonly index: number;
  readonly term: number;
  readonly confState: ConfState;
  /** The membership as a v2 store, for members of 3.6. */
  readonly data: () => Uint8Array;
}

/** Describes a database that holds all entries up to `index`; undefined for index 0. */
export function committedState(
  index: number,
  term: number,
  confState: ConfState,
  membership: StoredMembership,
): CommittedState | undefined {
  if (index === 0) return undefined;
  return { index, term, confState, data: () => encodeV2Store(membership) };
}

/**
 * Throws if the database is older than the log's start. Acknowledged writes are then lost, and must not
 * be served as an empty store (etcdserver.recoverSnapshotBackend).
 */
export function checkDatabaseReaches(snapshotIndex: number, consistentIndex: number): void {
  if (snapshotIndex <= consistentIndex) return;
  throw new DamageError(
    "database",
    "failed to find database snapshot file (snap: snapshot file doesn't exist): the log begins " +
      `at ${snapshotIndex}, the database ends at ${consistentIndex}`,
  );
}

/**
 * Entries up to the database's index are skipped when applied. Other members must therefore refill a
 * log that ends earlier. A single member would acknowledge writes and store none.
 */
export function checkLogReaches(
  { id, storage, peers }: Pick<Booted, "id" | "storage" | "peers">,
  members: readonly Member[],
  consistentIndex: number,
): void {
  const logIndex = storage.lastIndex() + peers.length;
  if (consistentIndex <= logIndex) return;
  if (members.some((member) => member.id !== id && !member.isLearner)) return;
  throw new DamageError(
    "log",
    `the database is ahead of the log: it contains everything up to entry ${consistentIndex}, ` +
      `but the log ends at ${logIndex}. Restore the matching log, or start over from the ` +
      "database with `etcdutl snapshot restore --skip-hash-check`",
  );
}
