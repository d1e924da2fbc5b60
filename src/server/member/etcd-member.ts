// EtcdMember owns a member's log, store, watches, leases and membership. It starts them in order,
// publishes the member to the cluster, and is what the RPC services call (etcdserver.EtcdServer).
import { enumName, type Id64, seededRandom } from "../../base/index.ts";
import { type Alarms, Applier, ClusterRecords, HeaderTemplate } from "../../core/apply/index.ts";
import type { AuthStore } from "../../core/auth/index.ts";
import { errors } from "../../core/errors/index.ts";
import type { Lessor } from "../../core/lease/index.ts";
import type { Cluster } from "../../core/membership/index.ts";
import type { Store } from "../../core/mvcc/index.ts";
import { WatchHub } from "../../core/mvcc/watch/index.ts";
import { AlarmType } from "../../core/proto/index.ts";
import {
  type ConfState,
  type Message,
  type RawNode,
  type Snapshot,
  snapshotIndex,
} from "../../core/raft/index.ts";
import { committingUntil } from "../../io/backend/index.ts";
import { type Cancel, type Clock, drive, type Log } from "../../io/host/index.ts";
import { AuthorRecord } from "../extensions/authors/index.ts";
import { Authenticator } from "./authenticator.ts";
import type { BackendDone, BackendHost, DurableBackend } from "./backend-host.ts";
import { checkDatabaseReaches, checkLogReaches } from "./snapshot/committed-state.ts";
import type { CompactionRunner } from "./upkeep/compaction.ts";
import { compactByRetention, compactionRunnerOf } from "./upkeep/compaction-setup.ts";
import { CatchUp } from "./catch-up/catch-up.ts";
import { MissedEntries } from "./catch-up/missed-entries.ts";
import { ReplayedSpace } from "./catch-up/replayed-space.ts";
import { ClusterDuties } from "./cluster-duties.ts";
import { type Credentials, noCredentials } from "./credentials.ts";
import { FullDiskPolicy } from "./upkeep/full-disk.ts";
import { GuardedWrites } from "./guarded-writes.ts";
import type { LongReads } from "./long-reads.ts";
import type { MemberDatabase } from "./member-database.ts";
import { MemberMachine } from "./member-machine.ts";
import { ReplicatedState } from "./replicated-state.ts";
import { RaftLoop } from "./turn/raft-loop.ts";
import { endRemoved } from "./cluster/membership-log.ts";
import { Peers } from "./cluster/peers.ts";
import { publish, type Publishing } from "./cluster/publishing.ts";
import type { Prepared } from "./snapshot/received-database.ts";
import type { ServerOptions, MemberDeps } from "./member-deps.ts";
import type { MemberState } from "./member-state.ts";
import { loopSettings, membersConfState, startRaft } from "./raft-setup.ts";
import { type ReceivedCheck, SnapshotService } from "./snapshot/snapshot-service.ts";
import { LeaseService } from "./leases/lease-service.ts";
import { CommitSteps } from "./upkeep/commit-steps.ts";

/** The time, in about µs, that one turn spends on reading history for watchers. */
const catchUpBudget = 1000;

export class EtcdMember implements MemberState {
  readonly options: ServerOptions;
  readonly log: Log;
  readonly clock: Clock;
  readonly memberId: Id64;
  readonly clusterId: Id64;
  readonly lessor: Lessor;
  readonly cluster: Cluster;
  readonly alarms: Alarms;
  readonly auth: AuthStore;
  readonly credentials: Credentials;
  readonly authenticator: Authenticator;
  /** Undefined if the member records no authors. */
  readonly authors: AuthorRecord | undefined;
  /** The header of every KV response. It is updated when the term changes. */
  readonly header: HeaderTemplate;
  readonly hub: WatchHub;
  readonly loop: RaftLoop;
  readonly raft: RawNode;
  readonly leases: LeaseService;
  readonly compactions: CompactionRunner;
  /** The member's background work for its cluster. */
  readonly duties: ClusterDuties;
  readonly peers: Peers | undefined;
  readonly catchUp: CatchUp;
  readonly missed = new MissedEntries();
  /** If set, readiness probes fail with this reason, even if the member has a quorum. */
  unreadyReason: string | undefined;
  readonly #deps: MemberDeps;
  readonly #state: ReplicatedState;
  readonly #applier: Applier;
  readonly #commitSteps: CommitSteps;
  readonly #snapshots: SnapshotService;
  readonly #replayedSpace = new ReplayedSpace(this);
  /** Proposes the writes that need space. */
  readonly writes = new GuardedWrites(this);
  readonly fullDisk: FullDiskPolicy;
  #isPublished = false;
  #stopAutoCompaction: Cancel = () => {};
  #publishing: Publishing | undefined;
  #isRemoved = false;

  constructor(deps: MemberDeps) {
    const { options, booted, databaseFile, clock, log } = deps;
    this.#deps = deps;
    this.options = options;
    this.log = log;
    this.clock = clock;
    this.memberId = booted.id;
    this.clusterId = booted.clusterId;
    this.header = new HeaderTemplate(booted.clusterId, booted.id, 0);
    const consistentIndex = new ClusterRecords(databaseFile.host.backend).consistentIndex();
    checkDatabaseReaches(booted.snapshotIndex, consistentIndex);
    this.#state = new ReplicatedState(deps, () => this.loop.isStopped);
    this.lessor = this.#state.lessor;
    this.cluster = this.#state.cluster;
    this.alarms = this.#state.alarms;
    this.auth = this.#state.auth;
    this.credentials = deps.credentials ?? noCredentials;
    // The database is newer than the log's start, so raft starts with its members (ADR 0017).
    if (booted.peers.length === 0 && this.cluster.members().length > 0) {
      booted.storage.setConfState(membersConfState(this.cluster.members()));
    }
    this.hub = new WatchHub({
      source: () => this.store,
      random: seededRandom(deps.random.bits32()),
      progressIntervalMs: options.watchProgressNotifyMs,
      onWork: (inMs) => {
        if (inMs === 0) this.loop.wake();
        else clock.after(inMs, () => this.loop.wake());
      },
    });
    this.compactions = compactionRunnerOf(this, deps.failpoint);
    checkLogReaches(booted, this.cluster.members(), consistentIndex);
    if (consistentIndex > 0 && this.cluster.members().length > 1)
      this.#replayedSpace.restarted(booted.storage.lastIndex());
    this.catchUp = new CatchUp(this, {
      ...booted,
      consistentIndex: () => this.#applier.consistentIndex,
      purge: () => this.#snapshots.purge(),
      forceSnapshot: () => this.#snapshots.force(),
    });
    this.raft = startRaft(deps, this.catchUp);
    this.#commitSteps = new CommitSteps(this.clock, () => this.loop.wake());
    this.authors = this.#openAuthors();
    const machine = new MemberMachine(this, {
      removed: () => this.#removed(),
      forceSnapshot: () => this.#snapshots.force(),
    });
    this.#applier = new Applier(machine);
    this.#applier.restored(booted.storage.lastIndex() + booted.peers.length);
    this.#snapshots = new SnapshotService(this, this.#applier, deps);
    this.peers = this.#makePeers();
    this.fullDisk = new FullDiskPolicy(this, deps);
    this.loop = this.#makeLoop();
    this.leases = new LeaseService(this, deps);
    this.authenticator = new Authenticator(this, deps.random);
    this.duties = new ClusterDuties(this, deps);
    databaseFile.setBeforeCommit(() => this.#beforeCommit());
  }

  get database(): MemberDatabase {
    return this.#state.database;
  }

  get store(): Store {
    return this.database.store;
  }

  get backend(): BackendHost {
    return this.database.backend;
  }

  get longReads(): LongReads {
    return this.database.longReads;
  }

  /** Whether the member has caught up since its start or its repair, and is not stopping. */
  get isServing(): boolean {
    return this.#isPublished && !this.raft.abstains && this.unreadyReason === undefined;
  }

  #openAuthors(): AuthorRecord | undefined {
    const { authors, clock, random, log } = this.#deps;
    const database = { store: this.store, stamped: this.backend.durable };
    const ask = authors?.ask ?? this.#deps.ask;
    const peers = ask && { ask, urls: () => this.#peerUrlsLeaderFirst() };
    return authors && new AuthorRecord({ ...authors, clock, random, log, peers }, database);
  }

  #peerUrlsLeaderFirst(): string[] {
    const { lead } = this.loop;
    return this.cluster
      .members()
      .filter(({ id }) => id !== this.memberId)
      .toSorted((one, other) => Number(other.id === lead) - Number(one.id === lead))
      .flatMap(({ peerUrls }) => peerUrls);
  }

  #makePeers(): Peers | undefined {
    const { connect, clock, log, options } = this.#deps;
    if (connect === undefined) return undefined;
    const deps = {
      memberId: this.memberId,
      cluster: this.cluster,
      clock,
      log,
      heartbeatMs: options.heartbeatMs,
      onMessage: (message: Message) => {
        this.missed.heard(message);
        this.#deps.onMessage?.(message);
      },
      electionMs: options.electionMs,
      loop: () => this.loop,
      sendSnapshot: (message: Message) => this.#snapshots.send(message),
      removed: () => this.#removed(),
      lostLeader: () => this.duties.lostLeader,
      limitInflightBytes: (bytesMax: number) => this.raft.limitInflightBytes(bytesMax),
    };
    return new Peers(deps, connect);
  }

  #makeLoop(): RaftLoop {
    const { booted } = this.#deps;
    return new RaftLoop({
      ...this.#deps,
      settings: loopSettings(this.#deps),
      raft: this.raft,
      storage: booted.storage,
      wal: booted.wal,
      applier: this.#applier,
      appliedIndex: booted.snapshotIndex,
      send: (messages) => (this.peers ?? this.#deps).send(messages),
      isBacklogged: () => this.#isBacklogged(),
      endTurn: () => this.#endTurn(),
      leaderChanged: (isLeader) => this.#leaderChanged(isLeader),
      raiseNoSpace: (answer) => {
        // The others had room for a missed entry, and may have compacted and defragmented since.
        const isMissed = this.missed.distanceOf(this.loop.appliedIndex + 1) >= 0;
        if (isMissed || this.alarms.isRaised(AlarmType.NOSPACE)) answer();
        else this.writes.raiseNoSpace(answer);
      },
      termBegan: () => this.#termBegan(),
      timeoutError: (sinceMs) => this.peers?.timeoutError(sinceMs) ?? errors.timeout(),
      saveSnapshot: (snapshot, done) => this.#snapshots.receive(snapshot, done),
      installSnapshot: (snapshot) => this.#installSnapshot(snapshot),
      logNeededAfter: () => this.#snapshots.logNeededAfter,
      releasableIndex: () => this.catchUp.releasableIndex,
    });
  }

  /** The backend calls this in each commit, so the index is stored with the data it describes. */
  #beforeCommit(): void {
    const { records, appliedIndex: index, appliedTerm: term } = this.database;
    if (index === 0) return;
    records.saveConsistentIndex(index, term);
    this.#snapshots.committing(index, term);
    this.authors?.beforeCommit();
  }

  /**
   * Starts the member. `ready` is called once it has published its name and URLs through Raft,
   * which `schedulePublish` can delay.
   */
  start(ready: () => void, schedulePublish = (run: () => void): void => run()): void {
    const { booted, clock, log } = this.#deps;
    const known = this.cluster.members();
    this.peers?.begin(known.length > 0 ? known : (booted.members ?? []), booted.remotes ?? []);
    this.loop.start();
    if (this.cluster.isRemoved(this.memberId)) this.#removed();
    const { options, cluster, clusterId, loop } = this;
    schedulePublish(() => {
      this.#publishing = publish({ ...options, cluster, clusterId, loop, clock, log }, () => {
        this.#isPublished = true;
        ready();
      });
    });
    this.duties.start(booted.members ?? known);
    this.#stopAutoCompaction = compactByRetention(this);
    if (this.store.pendingCompactions > 0) this.compactions.run();
    this.#snapshots.start();
    this.catchUp.start();
    this.leases.start();
  }

  checkSnapshotsWith(check: ReceivedCheck): void {
    this.#snapshots.checkReceived = check;
  }

  /** See `SnapshotService.onDatabaseAhead`. */
  onDatabaseAhead(listener: (index: number) => void): void {
    this.#snapshots.onDatabaseAhead = listener;
  }

  /** Stops the member. Calls `done` when the log and the database are written and closed. */
  stop(done: (error: Error | undefined) => void): void {
    this.#stopAutoCompaction();
    this.compactions.stop();
    this.#snapshots.stop();
    this.catchUp.stop();
    this.leases.stop();
    this.duties.stop();
    this.loop.stop();
    this.peers?.transport.stop();
    const { durable } = this.backend;
    this.#deps.booted.wal.close((error) => {
      stopBackend(durable, this.clock, (failed) => {
        if (failed !== undefined) this.log.warn(uncommittedText, { error: failed });
        if (this.authors === undefined) done(error ?? failed);
        else this.authors.close(() => done(error ?? failed));
      });
    });
  }

  #leaderChanged(isLeader: boolean): void {
    this.header.setTerm(this.loop.term);
    this.peers?.leaderChanged(isLeader);
    if (!isLeader) this.lessor.demote();
  }

  /** All entries of earlier terms are applied, so a leader now knows every lease. */
  #termBegan(): void {
    if (!this.loop.isLeader) return;
    this.lessor.promote(this.clock.nowMs(), this.duties.lostLeader.leaseExtensionMs);
    this.duties.versions.check();
  }

  #removed(): void {
    if (this.cluster.isRemoved(this.memberId)) this.loop.refuseRequests();
    if (this.#isRemoved) return;
    this.#isRemoved = true;
    endRemoved(this, () => this.#deps.removed?.());
  }

  /** Installs a snapshot atomically (EtcdServer.applySnapshot). */
  #installSnapshot(snapshot: Snapshot): ConfState {
    const { log } = this;
    const index = snapshotIndex(snapshot);
    const fields = {
      "current-applied-index": this.loop.appliedIndex,
      "incoming-leader-snapshot-index": index,
    };
    log.info("applying snapshot", fields);
    const confState = this.#snapshots.install(snapshot);
    if (this.cluster.isRemoved(this.memberId)) this.#removed();
    else this.#publishing?.snapshotInstalled();
    log.info("applied snapshot", { ...fields, "consistent-index": this.#applier.consistentIndex });
    return confState;
  }

  /** Replaces all replicated state by that of another database, and tells those who track it. */
  restoreFrom(backend: BackendHost, prepared?: Prepared): void {
    const old = this.#state.replace(backend, prepared);
    this.#applier.restored(this.#deps.booted.storage.lastIndex());
    this.authors?.databaseReplaced({ store: this.store, stamped: backend.durable });
    this.compactions.storeReplaced();
    this.peers?.replace();
    this.hub.storeReplaced();
    old.retire();
  }

  /** Loads the members again, after their records were corrected. */
  restoreMembers(): void {
    this.#state.restoreCluster();
    this.#applier.restored(this.#deps.booted.storage.lastIndex());
    this.peers?.replace();
  }

  downgradeInfo(): { enabled: boolean; targetVersion: string } {
    const record = this.database.records.downgrade();
    return record?.enabled === true ? record : { enabled: false, targetVersion: "" };
  }

  get storageVersion(): string | undefined {
    return this.database.records.storageVersion();
  }

  #endTurn(): void {
    this.hub.flush();
    if (this.hub.hasWork && this.hub.catchUp(catchUpBudget)) this.loop.wake();
    // Set the term in every turn, because a re-elected leader gets a new term without a leader
    // change.
    this.header.setTerm(this.loop.term);
    const nowMs = this.clock.nowMs();
    this.hub.tick(nowMs);
    this.fullDisk.poll();
    this.#replayedSpace.poll(nowMs);
    this.#deps.endTurn();
    this.#snapshots.applied(this.loop.appliedIndex);
    this.#commitSteps.endTurn(this.backend.durable, nowMs);
  }

  /**
   * Whether a few more megabytes would make all writes wait for the database's commit. On a full disk,
   * they must not wait, because the member may have to refuse them.
   */
  get isNearBacklog(): boolean {
    return this.backend.durable.isNearBacklog && !this.fullDisk.isFull;
  }

  /** This also bounds the memory of a member that cannot commit, while the others keep writing. */
  #isBacklogged(): boolean {
    if (!this.backend.durable.isBacklogged) return false;
    this.options.thresholds?.crossed("writes wait for the backlog");
    return true;
  }

  isOverQuota(bytes: number): boolean {
    const quota = this.options.quotaBackendBytes;
    const isOver = quota > 0 && this.backend.durable.chargedBytes + bytes >= quota;
    if (isOver) this.options.thresholds?.crossed("a write exceeds the quota");
    return isOver && !this.#replayedSpace.isOwed;
  }

  /** The current alarms, as Status reports them, in protobuf's text format. */
  alarmTexts(): string[] {
    return this.alarms
      .list(AlarmType.NONE)
      .map(({ memberID, alarm }) => `memberID:${memberID} alarm:${enumName(AlarmType, alarm)}`);
  }
}

const uncommittedText =
  "closed the database without its last commit; the next start replays the log";

/**
 * Runs a stopping member's last commit, since no more turns will. Calls `done` when the database is
 * closed.
 */
function stopBackend(durable: DurableBackend, clock: Clock, done: BackendDone): void {
  let isStopped = false;
  durable.stop((error) => {
    isStopped = true;
    done(error);
  });
  drive(
    clock,
    committingUntil(() => isStopped, durable, { clock, idleMs: 1 }),
  );
}
