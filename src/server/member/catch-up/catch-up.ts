// Brings members up to date whose missed entries have left the leader's memory: from the log's files if
// the rules allow it, and otherwise by a snapshot. It also says which files and entries must be kept.
import { type Id64, id64Hex } from "../../../base/index.ts";
import type { Entry, OlderLog, ProgressStatus } from "../../../core/raft/index.ts";
import { LogHistory, type PurgeLimits, type SegmentName } from "../../../io/wal/index.ts";
import type { Booted } from "../booted.ts";
import type { MemberState } from "../member-state.ts";
import { Past } from "./past.ts";
import { filesAreGone, type LeaderState, Replay } from "./replay.ts";
import { type Need, oldestNeeded } from "./retention.ts";
import { costsMore, isNew, noteOf } from "./rules.ts";
import { type CatchUpSizes, catchUpSizesOf } from "./sizes.ts";

type Owner = Pick<
  MemberState,
  "memberId" | "options" | "clock" | "log" | "cluster" | "backend" | "loop" | "raft" | "peers"
>;

export interface CatchUpDeps extends Pick<Booted, "wal" | "storage"> {
  readonly consistentIndex: () => number;
  readonly purge: () => void;
  readonly forceSnapshot: () => void;
}

export type CatchUpWay = "log" | "snapshot";

/** A member that is being caught up. */
interface Lagging {
  /** Undefined if it needs a snapshot. */
  replay: Replay | undefined;
  /** The last index for which Raft asked, and when. */
  index: number;
  askedMs: number;
  /** How many entries it lacked at the last check of its progress. */
  checked: { readonly gap: number; readonly atMs: number };
}

const checkMs = 1000;
/** Raft asks with each heartbeat. A member for which it has not asked for this long is away again. */
const idleMsMax = 10_000;

export class CatchUp implements OlderLog {
  /** How often this member has begun to catch another up. */
  readonly counts: Record<CatchUpWay, number> = { log: 0, snapshot: 0 };
  readonly #member: Owner;
  readonly #deps: CatchUpDeps;
  readonly #sizes: CatchUpSizes;
  readonly #lagging = new Map<Id64, Lagging>();
  readonly #past = new Past();
  /**
   * Set from when the files have failed to serve a member until no member lags. Entries then stay in
   * memory, so that a snapshot helps.
   */
  #hasFailed = false;
  #damagedSequence = -1;
  #isKeepingFiles = false;
  /** Whether the disk had room for more files when the log was in this segment. */
  #room = { segment: "", isEnough: false };

  constructor(member: Owner, deps: CatchUpDeps) {
    this.#member = member;
    this.#deps = deps;
    this.#sizes = catchUpSizesOf(member.options);
  }

  start(): void {
    this.#sample();
    this.#member.loop.ticker.every(checkMs, () => this.#check());
  }

  stop(): void {
    for (const id of this.#lagging.keys()) this.#forget(id);
  }

  /** The members that are being caught up, and how many committed entries each lacks. */
  status(): { readonly id: Id64; readonly way: CatchUpWay; readonly entries: number }[] {
    const { raft } = this.#member;
    return this.#others().flatMap(([id, { match }]) => {
      const lagging = this.#lagging.get(id);
      if (lagging === undefined) return [];
      const way = lagging.replay === undefined ? "snapshot" : "log";
      return [{ id, way, entries: raft.committed - (match || lagging.index) }];
    });
  }

  // Raft's questions.

  term(to: Id64, index: number): number | "loading" | undefined {
    let lagging = this.#lagging.get(to);
    // A refusal holds until the member has advanced, and a check holds only for the range after it.
    const isDecided =
      lagging !== undefined &&
      (lagging.replay === undefined ? index <= lagging.index : index >= lagging.replay.fromIndex);
    if (lagging === undefined || !isDecided) lagging = this.#begin(to, index);
    lagging.index = index;
    lagging.askedMs = this.#member.clock.nowMs();
    return lagging.replay?.term(index);
  }

  entriesAfter(to: Id64, index: number): Entry[] | "loading" {
    return this.#lagging.get(to)!.replay!.entriesAfter(index);
  }

  findConflictByTerm(to: Id64, index: number, term: number): number {
    return this.#lagging.get(to)?.replay?.findConflictByTerm(index, term) ?? index;
  }

  #begin(to: Id64, index: number): Lagging {
    const { clock, log } = this.#member;
    this.#forget(to);
    const nowMs = clock.nowMs();
    const checked = { gap: Infinity, atMs: nowMs };
    const lagging: Lagging = { replay: undefined, index, askedMs: nowMs, checked };
    this.#lagging.set(to, lagging);
    const first = this.#firstSegment(index);
    if (typeof first === "string") {
      this.#refuse(to, first);
      return lagging;
    }
    const { partBytes } = this.#sizes;
    lagging.replay = new Replay(
      {
        member: to,
        history: new LogHistory(this.#deps.wal, { first, partBytes, noteOf }),
        clock,
        stateAfter: (after) => this.#stateAfter(to, after),
        began: ({ entries, bytes }) => {
          this.counts.log++;
          log.info("catching up a member from the log files", { to: id64Hex(to), entries, bytes });
        },
        loaded: () => this.#resume(to),
        refused: (reason) => this.#refuse(to, reason),
        failed: (reason, damaged) => this.#fail(to, reason, damaged),
      },
      index,
    );
    return lagging;
  }

  /** Returns the segment from which to read, or a reason for a snapshot that needs no reading. */
  #firstSegment(index: number): SegmentName | string {
    if (!this.#isEnabled) return "--snapshot-catchup-entries is below its default";
    if (index === 0) return isNew;
    const segments = this.#deps.wal.segments();
    if (!segments.some((segment) => segment.index <= index)) return filesAreGone;
    const costMax = this.#isRecent(index) ? Infinity : this.#costMax;
    return oldestNeeded(segments, { lowIndex: index, highIndex: index, costMax }) ?? costsMore;
  }

  #stateAfter(to: Id64, index: number): LeaderState {
    const { loop, cluster, options } = this.#member;
    const { storage, consistentIndex } = this.#deps;
    this.#sample();
    return {
      applied: { index: loop.appliedIndex, term: storage.term(loop.appliedIndex) },
      consistentIndex: consistentIndex(),
      isRecent: this.#isRecent(index),
      clusterVersion: cluster.version,
      publishedIndex: this.#past.publishedIndex(to),
      peakBytes: this.#past.peakBytesSince(index),
      quotaBytes: options.quotaBackendBytes,
      costMax: this.#costMax,
    };
  }

  #resume(to: Id64): void {
    this.#member.loop.request((raft) => raft.resumeSending(to));
  }

  #refuse(to: Id64, reason: string): void {
    const { log, raft } = this.#member;
    const lagging = this.#lagging.get(to)!;
    lagging.replay?.stop();
    lagging.replay = undefined;
    // The disk had room when these entries left the memory, but no longer when their files were purged.
    if (reason === filesAreGone && this.#isRecent(lagging.index)) this.#hasFailed = true;
    this.counts.snapshot++;
    const entries = raft.committed - lagging.index;
    log.info("catching up a member with a snapshot", { to: id64Hex(to), entries, reason });
    this.#resume(to);
  }

  #fail(to: Id64, error: string, damaged: SegmentName | undefined): void {
    this.#member.log.warn("failed to read missed entries from the log files", { error });
    this.#hasFailed = true;
    this.#refuse(to, "the log files could not be read");
    if (damaged === undefined) return;
    // Go's etcd reads every file when it starts. A snapshot releases this one, so that it can be purged.
    this.#damagedSequence = Math.max(this.#damagedSequence, damaged.sequence);
    this.#deps.forceSnapshot();
  }

  #forget(id: Id64): void {
    this.#lagging.get(id)?.replay?.stop();
    this.#lagging.delete(id);
  }

  #check(): void {
    this.#sample();
    if (this.#isKeepingFiles && !this.#measureRoom()) this.#deps.purge();
    if (this.#lagging.size === 0) return;
    const others = new Map(this.#others());
    for (const [id, lagging] of this.#lagging) this.#checkLagging(id, lagging, others.get(id));
    if (this.#lagging.size === 0) this.#hasFailed = false;
  }

  #checkLagging(id: Id64, lagging: Lagging, progress: ProgressStatus | undefined): void {
    const { clock, log, raft } = this.#member;
    if (progress === undefined) return this.#forget(id);
    const nowMs = clock.nowMs();
    if (progress.match + 1 >= this.#deps.storage.firstIndex()) {
      log.info("a member has caught up", { to: id64Hex(id) });
      return this.#forget(id);
    }
    // Raft does not ask while it waits for a snapshot.
    if (this.#isReceiving(id, progress)) lagging.askedMs = nowMs;
    if (nowMs - lagging.askedMs > idleMsMax) return this.#forget(id);
    if (lagging.replay === undefined) return;
    if (lagging.replay.stalledMs(nowMs) >= this.#sizes.readMsMax)
      return this.#fail(id, "a read is hanging", undefined);
    if (nowMs - lagging.checked.atMs < this.#sizes.progressMs) return;
    const gap = raft.committed - progress.match;
    if (gap >= lagging.checked.gap && !this.#isRecent(lagging.index))
      return this.#refuse(id, "the member is not getting closer");
    lagging.checked = { gap, atMs: nowMs };
  }

  #sample(): void {
    const { cluster, backend } = this.#member;
    this.#past.sample(this.#deps.consistentIndex(), cluster.members(), backend.sizeBytes());
  }

  // What is kept.

  /** Applied entries up to this index may leave the memory early, because nobody needs them from there. */
  get releasableIndex(): number {
    const others = this.#others();
    if (others.length === 0) return Infinity;
    const isMeasured = this.#room.segment === this.#deps.wal.synced.segment;
    const hasRoom = isMeasured ? this.#room.isEnough : this.#measureRoom();
    if (hasRoom && !this.#hasFailed) return Infinity;
    return Math.min(...others.map(([, { match }]) => match));
  }

  purgeLimits(): PurgeLimits {
    const keptSequence = this.#isEnabled ? this.#neededSequence() : Infinity;
    this.#isKeepingFiles = keptSequence < Infinity && this.#measureRoom();
    return {
      keptSequence: this.#isKeepingFiles ? keptSequence : Infinity,
      damagedSequence: this.#damagedSequence,
    };
  }

  #neededSequence(): number {
    const { storage, wal } = this.#deps;
    const needs = this.#others()
      .filter(([id, { match }]) => match + 1 < storage.firstIndex() || !this.#isConnected(id))
      .map(([id, progress]) => this.#needOf(id, progress));
    const segments = needs.length === 0 ? [] : wal.segments();
    return Math.min(...needs.map((need) => oldestNeeded(segments, need)?.sequence ?? Infinity));
  }

  #needOf(id: Id64, progress: ProgressStatus): Need {
    const { match, next, state } = progress;
    // A new leader has no match for a member that is away. One that receives a snapshot continues after it.
    const highIndex = state === "replicate" ? match : next - 1;
    const isServed = this.#lagging.get(id)?.replay !== undefined || this.#isReceiving(id, progress);
    if (isServed) return { lowIndex: highIndex, highIndex, costMax: Infinity };
    const isSlow = this.#isConnected(id) && this.#isRecent(highIndex);
    return { lowIndex: match, highIndex, costMax: isSlow ? Infinity : this.#costMax };
  }

  /** Whether a snapshot is on its way to the member, or is being installed. */
  #isReceiving(id: Id64, { next }: ProgressStatus): boolean {
    const lagging = this.#lagging.get(id);
    if (lagging === undefined || lagging.replay !== undefined) return false;
    return next > lagging.index + 1 && this.#isConnected(id);
  }

  #isConnected(id: Id64): boolean {
    return this.#member.peers?.isConnectedSince(id, Infinity) === true;
  }

  #measureRoom(): boolean {
    const { wal } = this.#deps;
    const neededBytes = 2 * this.#member.backend.sizeBytes() + this.#sizes.spareBytes;
    this.#room = { segment: wal.synced.segment, isEnough: wal.freeBytes() >= neededBytes };
    return this.#room.isEnough;
  }

  /** The other members' progress, if this one leads. */
  #others(): [Id64, ProgressStatus][] {
    const { raft, memberId } = this.#member;
    return [...raft.status().progress].filter(([id]) => id !== memberId);
  }

  #isRecent(index: number): boolean {
    return index >= this.#member.loop.memory.recentAfter;
  }

  get #isEnabled(): boolean {
    return this.#member.options.snapshotCatchUpEntries >= this.#sizes.entriesMin;
  }

  get #costMax(): number {
    return this.#member.backend.sizeBytes() * this.#sizes.snapshotWeight;
  }
}
