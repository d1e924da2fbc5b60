// The journal collects the changes of one run into batches, and uploads the batches in order.
import { assert, type Id64, id64Hex } from "../../base/index.ts";
import type { KeyValueHash } from "../../core/mvcc/index.ts";
import { type AuthImage, usersDigestOf } from "../archive/auth-image.ts";
import { type AuthChange, BatchWriter, heartbeatMs, type LeaseChange } from "../archive/batch.ts";
import type { Change } from "../archive/change.ts";
import { changesName, type Point, type Run } from "../archive/names.ts";
import type { Context } from "./context.ts";
import { HeadKeeper } from "./head-keeper.ts";
import { LagTracker, type Probe } from "./lag-tracker.ts";
import type { Beginning } from "./beginning.ts";
import { Merger } from "./merger.ts";
import type { Position } from "./source.ts";
import { Stamper } from "./stamper.ts";

/**
 * How many changes to users may wait for the watch to reach their revision. Beyond that, a new
 * change replaces the last one.
 */
const heldAuthChangesMax = 16;
/** Lease changes at one revision share a time stamp for this long. */
const leaseStampMs = 50;
/** The approximate number of bytes that one lease adds to a batch. */
const leaseBytes = 24;

export class Journal {
  readonly run: Run;
  /** The cluster's last known position. */
  position: Position;
  /** Sequence number of the open batch. */
  sequence: number;
  /** The last revision that was added. */
  revision: number;
  /** The last revision that has been uploaded. */
  storedRevision: number;
  /** All batches with a lower sequence number have been uploaded. */
  storedSequence: number;
  /** The size of the stored batches before compression. */
  storedBytes = 0;
  /**
   * `version` is the auth version of the newest users that were read, and `knownUntil` is the last
   * revision at which they are known to be current. `noticedVersion` is the newest version that the
   * cluster has reported, whose users may not have been read yet.
   */
  readonly auth: { version: number; knownUntil: number; noticedVersion: number };
  /** True until the run has a snapshot, which also supplies the first users. */
  awaitsFirstSnapshot: boolean;
  readonly head: HeadKeeper;
  readonly #context: Context;
  readonly #writer = new BatchWriter();
  readonly #merger: Merger;
  readonly #lags: LagTracker;
  readonly #stamper: Stamper;
  #leaseChanges: LeaseChange[] = [];
  #authChanges: AuthChange[] = [];
  /** The version of the users in the closed batches. */
  #closedAuthVersion: number;
  #closedAuthKnownUntil: number;
  #closedUsersDigest: string | undefined;
  #compacted: number | undefined;
  #hash: KeyValueHash | undefined;
  #metadataBytes = 0;
  #isDirty = false;
  #closedAtMs = -Infinity;
  #uploading = Promise.resolve();

  constructor(context: Context, beginning: Beginning) {
    const { run, position, authVersion, authKnownUntil, base, manifest } = beginning;
    this.#context = context;
    this.#merger = new Merger(context);
    this.head = new HeadKeeper(context);
    const first = { revision: position.revision, asked: beginning.asked };
    this.#lags = new LagTracker(context.host.clock, first, {
      revision: run.revision,
      timeMs: beginning.parentEndMs ?? beginning.asked.wallMs,
    });
    this.#stamper = new Stamper(context.host.clock);
    this.run = run;
    this.position = position;
    this.sequence = this.storedSequence = run.sequence;
    this.revision = this.storedRevision = run.revision;
    this.auth = { version: authVersion, knownUntil: authKnownUntil, noticedVersion: 0 };
    this.awaitsFirstSnapshot = base === undefined && authVersion === 0;
    this.#closedAuthVersion = authVersion;
    this.#closedAuthKnownUntil = authKnownUntil;
    this.#closedUsersDigest = beginning.usersDigest;
    this.#hash = manifest.mark.hash;
  }

  get isFull(): boolean {
    return this.#writer.bytes + this.#metadataBytes >= this.#context.sizes.batchBytesMax;
  }

  /** Whether leases and users alone fill a batch. They keep arriving while the watch is paused. */
  get isFullOfMetadata(): boolean {
    return this.#metadataBytes >= this.#context.sizes.batchBytesMax;
  }

  /** Marks the open batch as changed, so that the next flush uploads it. */
  touch(): void {
    this.#isDirty = true;
  }

  /** Adds whole revisions. Every revision has an event, so a gap means that the watch lost one. */
  add(changes: readonly Change[]): void {
    const { timeMs } = this.#now();
    for (const { event, revision } of changes) {
      if (revision !== this.revision && revision !== this.revision + 1) {
        throw new Error(`the watch jumped from revision ${this.revision} to ${revision}`);
      }
      this.revision = revision;
      this.#writer.add(event, timeMs);
    }
    this.touch();
  }

  /** Records the revision that the cluster has just reported. */
  addProbe(probe: Probe): void {
    this.#stamper.read(this.revision);
    this.#lags.add(probe, this.revision);
    if (this.#lags.hasLags) this.touch();
  }

  /** Records a lease's granted TTL in seconds. A TTL of 0 means that the lease has ended. */
  addLease(id: Id64, ttl: number): void {
    const now = this.#now();
    let last = this.#leaseChanges.at(-1);
    if (last?.revision !== now.revision || Math.abs(now.timeMs - last.timeMs) > leaseStampMs)
      this.#leaseChanges.push((last = { ...now, ttls: {} }));
    last.ttls[id64Hex(id)] = ttl;
    this.#metadataBytes += leaseBytes;
    this.touch();
  }

  /** Records that all leases except `ids` have ended. */
  keepOnlyLeases(ids: readonly Id64[]): void {
    this.#leaseChanges.push({ ...this.#now(), only: ids.map((id) => id64Hex(id)), ttls: {} });
    this.#metadataBytes += ids.length * leaseBytes;
    this.touch();
  }

  /** Records that the users were unchanged at a revision. */
  confirmAuth(revision: number): void {
    this.auth.knownUntil = Math.max(this.auth.knownUntil, revision);
    if (this.#closedAuthKnownUntil < Math.min(revision, this.revision)) this.touch();
  }

  /** Records that the users have changed, and have not been read yet. */
  awaitAuth(version: number): void {
    if (version > this.auth.noticedVersion) this.touch();
    this.auth.noticedVersion = version;
  }

  /** Records the users that the cluster had at a revision, unless newer ones are already known. */
  addAuth(image: AuthImage, { revision, timeMs }: Point): void {
    if (image.version <= this.auth.version) return;
    const held = this.#authChanges.filter((change) => change.revision > this.revision);
    const replaced = held.length < heldAuthChangesMax ? undefined : this.#authChanges.pop();
    const after = replaced?.after ?? Math.min(this.auth.knownUntil, revision);
    this.#authChanges.push({ after, revision, timeMs, image });
    for (const [, key, value] of image.records) this.#metadataBytes += key.length + value.length;
    this.auth.version = image.version;
    this.confirmAuth(revision);
    this.touch();
  }

  addCompaction(revision: number): void {
    this.#compacted = revision;
    this.touch();
  }

  addHash(hash: KeyValueHash | undefined): void {
    this.#hash = hash;
    this.touch();
  }

  /** Uploads everything that has been added. After one flush has failed, all later ones fail too. */
  flush(): Promise<void> {
    return (this.#uploading = this.#uploading.then(() => this.#upload()));
  }

  /** Like `flush`, but records that the watch is paused until the upload ends. */
  flushWhilePaused(): Promise<void> {
    return this.#lags.pauseFor(this.flush());
  }

  #now(): Point {
    return { revision: this.revision, timeMs: this.#stamper.read(this.revision) };
  }

  async #upload(): Promise<void> {
    const { host, archive, status } = this.#context;
    if (!this.#isDirty && host.clock.nowMs() - this.#closedAtMs < heartbeatMs) return;
    const { run, sequence } = this;
    assert(
      sequence === this.storedSequence,
      "a batch is uploaded only after the one before it",
      sequence,
      this.storedSequence,
    );
    const end = this.#now();
    const pieces = this.#closeBatch(end);
    const changes = { run, first: sequence, last: sequence, ...end };
    const { bytes, storedBytes } = await archive.write(changesName(changes), pieces);
    status.uploadedBytes += storedBytes;
    this.storedRevision = end.revision;
    this.storedSequence = sequence + 1;
    this.storedBytes += bytes;
    this.head.advance({ run, sequence: sequence + 1, ...end });
    this.#merger.add({ changes, pieces, bytes });
    if (sequence === run.sequence) await this.head.write();
  }

  #closeBatch(end: Point): Uint8Array[] {
    // A change of users goes into the batch that reaches its revision, or into a later one.
    const authChanges = this.#authChanges.filter(({ revision }) => revision <= end.revision);
    const held = this.#authChanges.filter(({ revision }) => revision > end.revision);
    const users = authChanges.at(-1)?.image;
    this.#closedAuthVersion = users?.version ?? this.#closedAuthVersion;
    if (end.revision > 1) this.#closedUsersDigest = undefined;
    else if (users !== undefined) this.#closedUsersDigest = usersDigestOf(users, end.revision);
    this.#closedAuthKnownUntil = held[0]?.after ?? this.auth.knownUntil;
    const newestVersion = Math.max(this.auth.version, this.auth.noticedVersion);
    const pieces = this.#writer.close({
      ...this.position,
      ...end,
      sequence: this.sequence++,
      authVersion: this.#closedAuthVersion,
      authKnownUntil: this.#closedAuthKnownUntil,
      usersDigest: this.#closedUsersDigest,
      pendingAuthVersion: newestVersion > this.#closedAuthVersion ? newestVersion : undefined,
      authChanges,
      leaseChanges: this.#leaseChanges,
      lags: this.#lags.take(),
      clockJumps: this.#stamper.takeJumps(),
      compacted: this.#compacted,
      hash: this.#hash,
    });
    // While the revision stays the same, every batch repeats the hash. The next writer needs it to
    // prove that the cluster matches the backup.
    if (this.#hash?.revision !== end.revision) this.#hash = undefined;
    [this.#authChanges, this.#leaseChanges] = [held, []];
    [this.#compacted, this.#metadataBytes, this.#isDirty] = [undefined, 0, false];
    this.#closedAtMs = this.#context.host.clock.nowMs();
    return pieces;
  }
}
