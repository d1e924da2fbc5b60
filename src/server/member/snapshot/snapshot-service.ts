// Coordinates a member's snapshots: taking its own, sending them to lagging members, and receiving
// the leader's.
import { assert } from "../../../base/index.ts";
import { admitsLegacyMembers, ClusterRecords } from "../../../core/apply/index.ts";
import type { Member } from "../../../core/membership/index.ts";
import { type Message, type Snapshot, snapshotIndex } from "../../../core/raft/index.ts";
import { readV2Store, type StoredMembership, type V2Content } from "../../../io/snap/index.ts";
import type { AuthorRecord } from "../../extensions/authors/index.ts";
import type { BackendHost } from "../backend-host.ts";
import { correctMembers } from "./old-members.ts";
import { lessorFor } from "../leases/lease-clock.ts";
import type { MemberDeps } from "../member-deps.ts";
import type { MemberState } from "../member-state.ts";
import { type CommittedState, committedState } from "./committed-state.ts";
import { type Prepared, ReceivedDatabase } from "./received-database.ts";
import { SnapshotSending } from "./snapshot-sending.ts";
import { Snapshots } from "./snapshots.ts";

type Owner = Pick<MemberState, "backend" | "cluster" | "loop" | "peers"> & {
  readonly authors: AuthorRecord | undefined;
};

/**
 * Checks the member list of a snapshot from the leader. Returning an error stops this member before
 * any file is replaced. `members` is undefined if the received database could not be read.
 */
export type ReceivedCheck = (members: readonly Member[] | undefined) => Error | undefined;

export class SnapshotService {
  /**
   * Healing sets this, to reject a snapshot from peers that have bootstrapped the cluster again
   * without this member's data (server/extensions/healing/founding.ts).
   */
  checkReceived: ReceivedCheck = () => undefined;
  readonly #owner: Owner;
  readonly #deps: MemberDeps;
  /** Undefined for a member whose backend lives in memory. */
  readonly #files: Snapshots | undefined;
  readonly #received: ReceivedDatabase;
  readonly #sending: SnapshotSending;
  /** The database's consistent index when the member started. */
  readonly #indexAtOpen: number;
  /** The index, term and members as of the backend's last commit. */
  #committed: CommittedState | undefined;

  constructor(owner: Owner, deps: MemberDeps) {
    this.#owner = owner;
    this.#deps = deps;
    this.#indexAtOpen = new ClusterRecords(owner.backend.backend).consistentIndex();
    this.#files = this.#makeFiles();
    this.#received = new ReceivedDatabase({
      clock: deps.clock,
      thresholds: deps.options.thresholds,
      openReceived: (index) => deps.databaseFile.openReceived(index),
      newLessor: () => lessorFor(deps.options),
    });
    this.#sending = new SnapshotSending({
      loop: () => owner.loop,
      clock: deps.clock,
      log: deps.log,
      durable: () => owner.backend.durable,
      committed: () => this.#committed ?? this.#stateAtOpening(),
      authorsStamp: () => owner.authors?.snapshotStamp,
      send: (snapshot) => owner.peers?.transport.sendSnapshot(snapshot),
    });
  }

  start(): void {
    this.#files?.start();
    if (this.#deps.booted.needsSnapshot === true) this.force();
  }

  stop(): void {
    this.#received.stop();
    this.#files?.stop();
  }

  /** Makes a snapshot if enough entries were applied since the last one. */
  applied(index: number): void {
    // After a restart, the members are loaded from the database, which is ahead of the entries that
    // Raft replays. A snapshot of such an entry would have the member list of a later index. etcd
    // 3.5, as a peer or after a rollback, takes its members from the snapshot, and would then
    // accept or reject the following membership changes differently.
    if (index >= this.#indexAtOpen) this.#files?.applied(index);
  }

  /** Requests a snapshot at the end of the Raft loop's next pass, even if none is due. */
  force(): void {
    this.#files?.force();
  }

  /**
   * Records the last entry that is part of the backend commit which is about to happen. When the
   * database file is later sent to a peer, the snapshot message must carry this index and term.
   */
  committing(index: number, term: number): void {
    this.#committed = this.#stateAt(index, term);
  }

  /** Sends the database with raft's snapshot message. */
  send(message: Message): void {
    this.#sending.send(message);
  }

  /** A receiver of a snapshot may still need the entries after this index. */
  get logNeededAfter(): number {
    return this.#sending.oldestIndex;
  }

  /** Reads a received database in steps, then makes its snapshot durable. */
  receive(snapshot: Snapshot, done: (error: Error | undefined) => void): void {
    this.#received.prepare(snapshotIndex(snapshot), () => {
      const old = v2ContentOf(snapshot);
      const refusal =
        this.#refuseV2Keys(old) ?? this.checkReceived(old?.members ?? this.#received.members);
      if (refusal !== undefined) return done(refusal);
      this.#files?.saveReceived(snapshot, done);
    });
  }

  #refuseV2Keys(old: V2Content | undefined): Error | undefined {
    const key = old?.keys[0];
    if (key === undefined || this.#deps.options.discardsV2Data === true) return undefined;
    return new Error(
      `the leader's snapshot contains v2 keys, such as ${JSON.stringify(key)}, which only etcd 3.5 and older ` +
        "support. Start the old etcd again, or discard the keys with --quorate-discard-v2-data",
    );
  }

  /** Puts a received database in place. `restore` rebuilds the member's state from it. */
  install(snapshot: Snapshot, restore: (backend: BackendHost, prepared?: Prepared) => void): void {
    const index = snapshotIndex(snapshot);
    const { databaseFile, failpoint, log } = this.#deps;
    failpoint?.("applyBeforeOpenSnapshot");
    const backend = databaseFile.install(index);
    failpoint?.("applyAfterOpenSnapshot");
    log.info("applySnapshot: opened snapshot backend");
    const records = new ClusterRecords(backend.backend);
    const held = records.consistentIndex();
    assert(held === index, "a snapshot's database stands at its index", held, index);
    const old = v2ContentOf(snapshot);
    if (old !== undefined) correctMembers(records, old, log);
    this.#committed = undefined;
    restore(backend, this.#received.take(index));
    this.#files?.installed(index);
  }

  #makeFiles(): Snapshots | undefined {
    const { booted, snapshotter, options } = this.#deps;
    if (snapshotter === undefined) return undefined;
    const deps = {
      ...options,
      ...this.#deps,
      memberId: booted.id,
      wal: booted.wal,
      storage: booted.storage,
      snapshotter,
      durable: () => this.#owner.backend.durable,
      confState: () => this.#owner.loop.confState,
      membership: () => this.#membership(),
    };
    return new Snapshots(deps, booted.snapshotIndex);
  }

  /** Returns the state with which the database was opened, for use until its first commit. */
  #stateAtOpening(): CommittedState | undefined {
    const records = new ClusterRecords(this.#owner.backend.backend);
    const index = records.consistentIndex();
    // The database of an old etcd may lack the term.
    return this.#stateAt(index, this.#deps.booted.storage.term(index) ?? records.term());
  }

  #stateAt(index: number, term: number): CommittedState | undefined {
    return committedState(index, term, this.#owner.loop.confState, this.#membership());
  }

  #membership(): StoredMembership {
    const { cluster } = this.#owner;
    return {
      members: cluster.members(),
      removed: cluster.removedIds(),
      clusterVersion: cluster.version,
    };
  }
}

/**
 * Returns the snapshot's v2 store if the sender may be etcd 3.5, and otherwise undefined. In 3.5
 * the v2 store has the authoritative member list, and the database's list can be wrong.
 */
function v2ContentOf(snapshot: Snapshot): V2Content | undefined {
  const content = readV2Store(snapshot);
  return content && admitsLegacyMembers(content.clusterVersion) ? content : undefined;
}
