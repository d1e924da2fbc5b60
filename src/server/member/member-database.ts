// The object that a snapshot from the leader replaces: one database file, with the key index and
// everything else that is valid only for that file.
//
// Code that outlives a turn must not keep it, or any of its parts. It asks the member at each use,
// or runs as a long read (long-reads.ts). Tests enforce that with retired-guard.ts.
import { ClusterRecords } from "../../core/apply/index.ts";
import { type IndexRestore, Store } from "../../core/mvcc/index.ts";
import type { Thresholds } from "../../io/host/index.ts";
import type { BackendHost } from "./backend-host.ts";
import { type LongReadDeps, LongReads } from "./long-reads.ts";
import { forbidUse } from "./retired-guard.ts";
import { Checkpoints } from "./snapshot/checkpoints.ts";

export interface DatabaseDeps extends LongReadDeps {
  readonly thresholds?: Thresholds | undefined;
  /** See `MemberDeps.verifies`. */
  readonly verifies?: boolean | undefined;
}

/** What `LongReads` needs of a replaced file to finish its commits and close it. */
const neededToClose = [
  "maybeCommit",
  "openReaders",
  "close",
  "isHeld",
  "authorsStamp",
  "checkpointSum",
];

export class MemberDatabase {
  readonly backend: BackendHost;
  readonly store: Store;
  readonly records: ClusterRecords;
  readonly longReads: LongReads;
  readonly checkpoints: Checkpoints;
  /** The last entry that was applied or installed. It is 0 after a start, until there is one. */
  appliedIndex = 0;
  appliedTerm = 0;
  readonly #deps: DatabaseDeps;
  readonly #compactedBefore: number;

  private constructor(
    backend: BackendHost,
    store: Store,
    deps: DatabaseDeps,
    previous?: MemberDatabase,
  ) {
    this.#deps = deps;
    this.backend = backend;
    this.store = store;
    this.records = new ClusterRecords(backend.backend);
    this.longReads = new LongReads(store, backend.durable, deps);
    // The metrics count from the start of the member, as in etcd.
    Object.assign(store.counts, previous?.store.counts);
    this.#compactedBefore = previous?.compactedRecords ?? 0;
    this.checkpoints = new Checkpoints({ ...deps, store, backend }, previous?.checkpoints);
  }

  /** Builds the key index of the member's own file, from a checkpoint if there is a usable one. */
  static load(backend: BackendHost, deps: DatabaseDeps): MemberDatabase {
    return new MemberDatabase(
      backend,
      new Store(backend.backend, backend.checkpoints?.load()),
      deps,
    );
  }

  /** Returns the database that replaces this one. Without `restore`, it builds the key index now. */
  successor(backend: BackendHost, restore: IndexRestore | undefined): MemberDatabase {
    const next = new MemberDatabase(backend, new Store(backend.backend, restore), this.#deps, this);
    next.appliedIndex = next.records.consistentIndex();
    next.appliedTerm = next.records.term();
    return next;
  }

  /** The records that compactions have deleted since the member started. */
  get compactedRecords(): number {
    return this.#compactedBefore + this.store.compactedRecords;
  }

  /** Ends all work on this database but the running long reads, and closes the file after them. */
  retire(): void {
    const { backend, store, records, longReads, checkpoints } = this;
    checkpoints.cancel();
    longReads.closeWhenUnused();
    if (this.#deps.verifies !== true) return;
    forbidUse(store, () => longReads.isReading);
    forbidUse(backend.durable, (name) => longReads.isReading || neededToClose.includes(name));
    forbidUse(longReads, (name) => name === "isReading");
    for (const part of [backend, records, checkpoints, this]) forbidUse(part);
  }
}
