// Coordinates a member's snapshots: taking its own, sending them to lagging members, and receiving
// the leader's.
//
// A received database may be ahead of its snapshot's index. Go's etcd labels a snapshot with the last
// entry that it has applied since its start, and after a restart its database already contains later
// ones. The member is then in the same state as after a start: the log begins at the snapshot, the
// members come from the database, and the entries in between are skipped when they arrive. All of
// them are committed, so no leader can have others at their indexes.
import { assert } from "../../../base/index.ts";
import { admitsLegacyMembers, type Applier, ClusterRecords } from "../../../core/apply/index.ts";
import type { Member } from "../../../core/membership/index.ts";
import {
  type ConfState,
  type Message,
  type Snapshot,
  snapshotConfState,
  snapshotIndex,
  snapshotTerm,
} from "../../../core/raft/index.ts";
import { readV2Store, type StoredMembership, type V2Content } from "../../../io/snap/index.ts";
import type { PurgeLimits } from "../../../io/wal/index.ts";
import type { AuthorRecord } from "../../extensions/authors/index.ts";
import type { BackendHost } from "../backend-host.ts";
import { membersConfState } from "../raft-setup.ts";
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
  readonly restoreFrom: (backend: BackendHost, prepared?: Prepared) => void;
  readonly catchUp: { purgeLimits(): PurgeLimits };
  readonly restoreMembers: () => void;
};

type Position = Pick<Applier, "consistentIndex" | "membershipIndex">;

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
  /**
   * Healing sets this, to learn that the database contains entries up to `index` that the log does not
   * have yet. It is called before the database's next commit (server/extensions/healing/log-end.ts).
   */
  onDatabaseAhead: (index: number) => void = () => {};
  readonly #owner: Owner;
  readonly #position: Position;
  readonly #deps: MemberDeps;
  /** Undefined for a member whose backend lives in memory. */
  readonly #files: Snapshots | undefined;
  readonly #received: ReceivedDatabase;
  readonly #sending: SnapshotSending;
  /** The database's consistent index when it was opened or installed. */
  #indexAtOpen: number;
  /** The index, term and members as of the backend's last commit. */
  #committed: CommittedState | undefined;

  constructor(owner: Owner, position: Position, deps: MemberDeps) {
    this.#owner = owner;
    this.#position = position;
    this.#deps = deps;
    this.#indexAtOpen = position.consistentIndex;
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
      committed: () => this.#stateToSend(),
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
    // The members were loaded from the database, which may be ahead of the entries that Raft hands
    // out. A snapshot of such an entry would have the member list of a later index. etcd
    // 3.5, as a peer or after a rollback, takes its members from the snapshot, and would then
    // accept or reject the following membership changes differently.
    if (index >= this.#indexAtOpen) this.#files?.applied(index);
  }

  /** Requests a snapshot at the end of the Raft loop's next pass, even if none is due. */
  force(): void {
    this.#files?.force();
  }

  /** Removes old files now, instead of at the next interval. */
  purge(): void {
    this.#files?.purge();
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
      const refusal = this.#refuseV2Keys(old) ?? this.#refuseDatabase(snapshotIndex(snapshot), old);
      if (refusal !== undefined) return done(refusal);
      this.#files?.saveReceived(snapshot, done);
    });
  }

  #refuseDatabase(index: number, old: V2Content | undefined): Error | undefined {
    const ownIndex = this.#position.consistentIndex;
    // A database that is ahead of the log may be newer than the leader's. It is then kept, and the
    // leader's older member list proves nothing about it.
    if (ownIndex > index && ownIndex > this.#deps.booted.storage.lastIndex()) return undefined;
    const { prepared } = this.#received;
    if (prepared !== undefined && !covers(prepared.consistentIndex, index, old)) {
      return new Error(
        `the leader's snapshot is of entry ${index}, but its database ends at ${prepared.consistentIndex}. ` +
          "No file of this member was replaced. Check the leader's data with `quorate doctor`",
      );
    }
    return this.checkReceived(old?.members ?? prepared?.members);
  }

  #refuseV2Keys(old: V2Content | undefined): Error | undefined {
    const key = old?.keys[0];
    if (key === undefined || this.#deps.options.discardsV2Data === true) return undefined;
    return new Error(
      `the leader's snapshot contains v2 keys, such as ${JSON.stringify(key)}, which only etcd 3.5 and older ` +
        "support. Start the old etcd again, or discard the keys with --quorate-discard-v2-data",
    );
  }

  /** Brings the member's state up to a durable snapshot, and returns that state's configuration. */
  install(snapshot: Snapshot): ConfState {
    const index = snapshotIndex(snapshot);
    const prepared = this.#received.take(index);
    // An earlier snapshot may have brought a database that is ahead of this one. Replacing it would take
    // back revisions that clients have seen. A start after a crash would keep it too.
    if (this.#position.consistentIndex > index) this.#keepDatabase(snapshot);
    else this.#replaceDatabase(snapshot, prepared);
    const held = this.#position.consistentIndex;
    const isAhead = held > index;
    this.#indexAtOpen = held;
    this.#committed = undefined;
    this.#files?.installed(index);
    if (isAhead) this.onDatabaseAhead(held);
    // Until our first commit, a start cannot tell whether the log must reach this database. A failed
    // commit stops the member by itself.
    this.#owner.backend.durable.commit(() => {});
    return isAhead ? membersConfState(this.#owner.cluster.members()) : snapshotConfState(snapshot);
  }

  #keepDatabase(snapshot: Snapshot): void {
    const old = v2ContentOf(snapshot);
    if (old === undefined) return;
    correctMembers(new ClusterRecords(this.#owner.backend.backend), old, this.#deps.log);
    this.#owner.restoreMembers();
  }

  #replaceDatabase(snapshot: Snapshot, prepared: Prepared | undefined): void {
    const index = snapshotIndex(snapshot);
    const { databaseFile, failpoint, log } = this.#deps;
    failpoint?.("applyBeforeOpenSnapshot");
    const backend = databaseFile.install(index);
    failpoint?.("applyAfterOpenSnapshot");
    log.info("applySnapshot: opened snapshot backend");
    const records = new ClusterRecords(backend.backend);
    const held = records.consistentIndex();
    const old = v2ContentOf(snapshot);
    assert(covers(held, index, old), "a snapshot's database reaches its index", held, index);
    if (held < index) records.saveConsistentIndex(index, snapshotTerm(snapshot));
    if (old !== undefined) correctMembers(records, old, log);
    // Another leader may have sent a different database under the same index while the first was read.
    this.#owner.restoreFrom(backend, prepared?.consistentIndex === held ? prepared : undefined);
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
      purgeLimits: () => this.#owner.catchUp.purgeLimits(),
    };
    return new Snapshots(deps, booted.snapshotIndex);
  }

  /** Returns undefined while the members lag behind the database (`Applier.restored`). Raft asks again. */
  #stateToSend(): CommittedState | undefined {
    if (this.#position.membershipIndex < this.#position.consistentIndex) return undefined;
    return this.#committed ?? this.#stateAtOpening();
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
 * Whether a database with the consistent index `held` has the effects of all entries up to `index`. Early
 * patches of etcd 3.5 do not store the index of an entry that changes nothing, such as that of `alarm list`
 * (applyEntryNormal of 3.5.4).
 */
const covers = (held: number, index: number, old: V2Content | undefined): boolean =>
  held >= index || (held > 0 && old !== undefined);

/**
 * Returns the snapshot's v2 store if the sender may be etcd 3.5, and otherwise undefined. In 3.5
 * the v2 store has the authoritative member list, and the database's list can be wrong.
 */
function v2ContentOf(snapshot: Snapshot): V2Content | undefined {
  const content = readV2Store(snapshot);
  return content && admitsLegacyMembers(content.clusterVersion) ? content : undefined;
}
