// Decides whether a log that ends before the database has lost entries.
//
// Quorate applies an entry only when it is durable in the log, so the log must reach the database. The
// exception is a database that came with a snapshot of an older index
// (server/member/snapshot/snapshot-service.ts). The member has not acknowledged the missing entries then,
// and the leader sends them.
//
// Such a database is recognized because Quorate has not committed to it yet, and the log ends at a snapshot.
// Before the first commit, the index is recorded in the file `ahead`, so that every crash leaves one of the
// two signs. The record excuses only that very index, so the check is in force again as soon as the member
// applies an entry of its own.
//
// Go's etcd can also crash with its database ahead, because it applies committed entries while it is still
// saving them. That cannot be told from a log that has lost acknowledged entries, so it counts as damage.
import { type Booted, DamageError } from "../../member/index.ts";
import type { HealingOptions } from "./ports.ts";
import { RecordFile, unlessDiskRefuses } from "./records.ts";

export interface OpenedDatabase {
  readonly consistentIndex: number;
  /** Whether a member of Quorate made the last commit to this very file. */
  readonly isOurs: boolean;
}

/** With `needsSnapshot`, the log has later entries, which were only dropped from memory. */
const endsAtSnapshot = ({ storage, snapshotIndex, needsSnapshot }: Booted): boolean =>
  snapshotIndex > 0 && storage.lastIndex() === snapshotIndex && needsSnapshot !== true;

export class LogEnd {
  readonly #file: RecordFile<{ readonly index: number }>;
  #aheadIndex: number | undefined;

  constructor(options: Pick<HealingOptions, "disk" | "directory">) {
    this.#file = new RecordFile(options, "ahead");
    this.#aheadIndex = this.#file.readIfPermitted()?.index;
  }

  /** Returns the damage if the member has committed or applied entries that its log no longer has. */
  inspect(booted: Booted, database: OpenedDatabase): DamageError | undefined {
    const { storage, peers } = booted;
    const { consistentIndex, isOurs } = database;
    const last = storage.lastIndex() + peers.length;
    if (!isOurs && consistentIndex > last && endsAtSnapshot(booted)) this.excuse(consistentIndex);
    const applied = consistentIndex === this.#aheadIndex ? 0 : consistentIndex;
    const known = Math.max(applied, storage.initialState().hardState?.commit ?? 0);
    if (known <= last) return undefined;
    const damage = `the log ends at entry ${last}, but entry ${known} was committed`;
    return new DamageError("log", damage);
  }

  /** Records that the database got to `index` without this member's log. */
  excuse(index: number): void {
    this.#aheadIndex = index;
    unlessDiskRefuses(() => this.#file.write({ index }));
  }

  /** Drops the record once the log is durable up to its index. */
  logged(index: number): void {
    if (this.#aheadIndex === undefined || index < this.#aheadIndex) return;
    this.#aheadIndex = undefined;
    unlessDiskRefuses(() => this.#file.remove());
  }
}
