// Tracks up to which log entry the database is committed. Snapshots are sent with that position,
// and it is checked against the log at startup.
import type { ConfState } from "../../../core/raft/index.ts";
import { DamageError } from "../damage-error.ts";
import type { Booted } from "../booted.ts";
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
 * Throws if the database ends before the log begins. Acknowledged writes are then missing, and the
 * member must not start as if its store were empty (etcdserver.recoverSnapshotBackend).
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
 * Throws if the log ends before the database does, and there is no other voter. Entries up to the
 * database's index are skipped when they are applied. Other members can refill such a log, but a
 * lone member would reuse those indexes, and acknowledge writes without storing them.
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
