// Reads history for the watchers that are behind.
//
// etcd reads all the history that any of them needs every 100 ms, under the store's lock
// (syncWatchers in watchable_store.go). Here a "sweep" is a cursor that moves forward through the
// history in short slices, and reads each event once for all the watchers that have joined it. When
// it reaches the present, they are synced. There are several sweeps, so a watcher that is slightly
// behind does not wait for one that is far behind.
import { assert } from "../../../base/index.ts";
import { ReadAttempts, type WantedRecords, whenLoaded } from "../cold-reads.ts";
import type { StoreEvent } from "../store-event.ts";
import type { DeferredWatchers } from "./deferred-watchers.ts";
import { Fanout } from "./fanout.ts";
import { RevisionSpans } from "./revision-spans.ts";
import type { WatchCounts, WatchSource } from "./source.ts";
import { option, WatcherState, type Watcher } from "./watcher.ts";
import { WatcherIndex } from "./watcher-index.ts";

// Several sweeps run, so a watcher that is slightly behind does not wait for one that is far behind.
const sweepsMax = 8;
// A watcher at most this far ahead of a sweep joins it. The last free sweep is reserved for watchers at
// most this far behind the present.
const nearRevisions = 2048;
// A slice ends with the revision in which it reaches this limit or one of the other slice limits.
const sliceRecordsMax = 1000;
const assignRoundsMax = 8;
// Moving a watcher to another list costs as much as reading this many records.
const moveUnits = 4;
// So does finding the first record of a slice.
const seekUnits = 4;
// Sending this many bytes costs about as much as reading one record.
const bytesPerUnit = 512;
// Bytes sent, to all watchers of the sweep together.
const sliceBytesMax = 1024 * 1024;
// Bytes of records read, watched or not.
const sliceReadBytesMax = 2 * 1024 * 1024;
// Changes gathered, each counted for every group it matches.
const slicePendingMax = 4000;
// A slice may exceed its limit by this factor to finish a revision. A larger revision takes several
// slices and is delivered whole after the last.
const overrun = 2;
// Only one sweep at a time gathers more than this, which takes a very large revision.
const gatheredBytesMax = 8 * 1024 * 1024;

interface Sweep {
  /** Everything below this revision has been read for the sweep's watchers. */
  position: number;
  /** Changes of that revision already read. A watcher that joins now starts after the revision. */
  sub: number;
  readonly watchers: WatcherIndex;
  /** Undefined until the next slice, after a watcher has joined. */
  spans: RevisionSpans | undefined;
  /** Events read but not yet delivered. */
  readonly fanout: Fanout;
  readonly attempts: ReadAttempts;
  /** Whether it waits for records from the disk. */
  isLoading: boolean;
}

/** Whether a sweep must deliver what it has gathered before it reads another revision. */
const isFull = ({ bytesToSend, pendingCount }: Fanout): boolean =>
  bytesToSend >= sliceBytesMax || pendingCount >= slicePendingMax;

export class CatchUp {
  readonly #source: () => WatchSource;
  readonly #counts: WatchCounts;
  readonly #synced: WatcherIndex;
  readonly #deferred: DeferredWatchers;
  readonly #wake: () => void;
  readonly #sweeps: Sweep[] = [];
  /** Fanouts of finished sweeps, kept for reuse. */
  readonly #spare: Fanout[] = [];
  /** Watchers added since the last run. */
  readonly #entering = new Set<Watcher>();
  /** Watchers for which no sweep is available. */
  #waiting = new Set<Watcher>();
  /** The index of the sweep that ran last. Sweeps run round-robin. */
  #turn = 0;
  #assignRounds = 0;

  // The state of the current slice. It is kept in fields, so that one visitor function serves all
  // slices.
  #sweep: Sweep | undefined;
  #records = 0;
  #recordsMax = 0;
  #readBytes = 0;
  #lastRevision = 0;
  /** Where in a revision the slice ends; 0 when between two. */
  #endSub = 0;
  readonly #visit = (event: StoreEvent): boolean => this.#read(event);

  /** `wake` is called when a sweep that waited for the disk can continue. */
  constructor(
    source: () => WatchSource,
    counts: WatchCounts,
    synced: WatcherIndex,
    deferred: DeferredWatchers,
    wake: () => void,
  ) {
    this.#wake = wake;
    this.#source = source;
    this.#counts = counts;
    this.#synced = synced;
    this.#deferred = deferred;
  }

  /** Whether `run` has something to do now. */
  get active(): boolean {
    return this.#canSweep || this.#entering.size > 0;
  }

  get #canSweep(): boolean {
    return this.#sweeps.length > 0 && this.#sweeps.some((sweep) => this.#canAdvance(sweep));
  }

  /**
   * Once a sweep has gathered more than `gatheredBytesMax`, it continues only if no other has more.
   */
  #canAdvance({ isLoading, fanout: { pendingBytes } }: Sweep): boolean {
    if (isLoading) return false;
    if (pendingBytes < gatheredBytesMax) return true;
    return this.#sweeps.every(({ fanout }) => fanout.pendingBytes <= pendingBytes);
  }

  /**
   * Adds a watcher that is behind and is in no list. Nothing is sent before `run`, so that a new
   * watcher is acknowledged first.
   */
  enter(watcher: Watcher): void {
    watcher.state = WatcherState.waiting;
    this.#entering.add(watcher);
  }

  /** Removes a watcher that waits for a sweep. */
  forget(watcher: Watcher): void {
    this.#entering.delete(watcher);
    this.#waiting.delete(watcher);
  }

  /**
   * Reads and delivers until about `budget` units are spent. Reading a record or sending to a
   * watcher costs one unit, and moving a watcher to another list costs `moveUnits`. Returns true if
   * more can be done now.
   */
  run(budget: number): boolean {
    let left = budget - moveUnits * this.#assignEntering(Math.ceil(budget / moveUnits));
    // Start sweeps once all watchers that arrived together are assigned, so history is read once. The
    // count keeps endless arrivals from delaying the start.
    if (this.#entering.size > 0 && ++this.#assignRounds < assignRoundsMax) return true;
    this.#assignRounds = 0;
    while (left > 0 && this.#canSweep) {
      this.#turn = (this.#turn + 1) % this.#sweeps.length;
      const sweep = this.#sweeps[this.#turn]!;
      if (!this.#canAdvance(sweep)) continue;
      left -= this.#advance(sweep, left);
      if (sweep.watchers.size === 0) this.#close(sweep);
    }
    return this.active;
  }

  #assignEntering(max: number): number {
    const assigned: Watcher[] = [];
    for (const watcher of this.#entering) {
      if (assigned.length >= max) break;
      this.#entering.delete(watcher);
      assigned.push(watcher);
    }
    this.#assign(assigned);
    return assigned.length;
  }

  /** Assigns watchers to sweeps. The oldest go first, so that the others can join their sweeps. */
  #assign(watchers: Watcher[]): void {
    watchers.sort((a, b) => a.nextRevision - b.nextRevision);
    for (const watcher of watchers) this.#join(watcher);
  }

  #join(watcher: Watcher): void {
    const { compactedRevision, historyFrom, currentRevision: head } = this.#source();
    const oldest = this.#deferred.has(watcher) ? historyFrom : compactedRevision;
    if (watcher.nextRevision < oldest) return this.#end(watcher);
    // A watcher that starts in the future has nothing to read, and joins at the head.
    const from = Math.min(watcher.nextRevision, head + 1);
    const below = this.#sweepBelow(from);
    if (below !== undefined && from - below.position <= nearRevisions) {
      return this.#attach(below, watcher);
    }
    const near = head - from <= nearRevisions;
    if (this.#sweeps.length < (near ? sweepsMax : sweepsMax - 1)) {
      const fanout = this.#spare.pop() ?? new Fanout(this.#source, this.#counts);
      const [watchers, attempts] = [new WatcherIndex(), new ReadAttempts()];
      const sweep = {
        position: from,
        sub: 0,
        watchers,
        spans: undefined,
        fanout,
        attempts,
        isLoading: false,
      };
      this.#sweeps.push(sweep);
      return this.#attach(sweep, watcher);
    }
    if (below !== undefined) return this.#attach(below, watcher);
    watcher.state = WatcherState.waiting;
    this.#waiting.add(watcher);
  }

  /** The sweep closest below a revision, or undefined. */
  #sweepBelow(revision: number): Sweep | undefined {
    let best: Sweep | undefined;
    for (const sweep of this.#sweeps) {
      if (sweep.position > revision || (sweep.sub > 0 && sweep.position === revision)) continue;
      if (best === undefined || sweep.position > best.position) best = sweep;
    }
    return best;
  }

  #attach(sweep: Sweep, watcher: Watcher): void {
    watcher.state = WatcherState.catchingUp;
    sweep.watchers.add(watcher);
    sweep.spans = undefined;
  }

  #advance(sweep: Sweep, budget: number): number {
    if (sweep.position < this.#source().historyFrom) this.#skipCompacted(sweep);
    const head = this.#source().currentRevision;
    let work = 1;
    if (sweep.position <= head && sweep.watchers.size > 0) work += this.#slice(sweep, head, budget);
    if (sweep.position > head) {
      const moves = Math.max(1, Math.floor((budget - work) / moveUnits));
      work += moveUnits * this.#settle(sweep, moves);
    }
    return work;
  }

  #slice(sweep: Sweep, head: number, budget: number): number {
    this.#sweep = sweep;
    this.#records = 0;
    this.#readBytes = 0;
    this.#lastRevision = sweep.sub > 0 ? sweep.position : 0;
    this.#endSub = 0;
    const records = Math.max(1, Math.min(budget, sliceRecordsMax));
    this.#recordsMax = overrun * records;
    const { position, sub } = sweep;
    const spans = (sweep.spans ??= new RevisionSpans(this.#source(), sweep.watchers, position));
    const span = spans.at(position);
    // A slice that begins before its span reads only one revision, and then skips to the span.
    const to = position < span.from ? position : Math.min(head, span.to);
    const read = (): void => {
      const end = this.#source().eventsBetween(position, to, records, this.#visit, sub);
      assert(
        end > position || this.#endSub > sub,
        "a slice reads something",
        end,
        position,
        this.#endSub,
        sub,
      );
      sweep.position = end;
      sweep.sub = this.#endSub;
    };
    const isRead = sweep.attempts.run(this.#source(), read, (wanted) => this.#want(sweep, wanted));
    if (!isRead) this.#load(sweep);
    if (sweep.sub > 0) return this.#records;
    sweep.position = Math.max(sweep.position, spans.at(sweep.position).from);
    // Some programs assume that etcd's first response contains the whole history, so keep gathering
    // until the sweep is done or full. A short history then arrives in one response.
    if (sweep.position <= head && !isFull(sweep.fanout)) return this.#records + seekUnits;
    const sendUnits = Math.floor(sweep.fanout.bytesToSend / bytesPerUnit);
    return this.#records + sendUnits + sweep.fanout.deliver(sweep.position - 1);
  }

  /** Names the records to load: the next history, and the previous values of the part that is loaded. */
  #want({ position, sub, watchers }: Sweep, wanted: WantedRecords): void {
    wanted.scanFrom = { main: position, sub };
    let bytes = 0;
    const visit = (event: StoreEvent): boolean => {
      bytes += event.kv.length;
      const isWanted = !event.created && watchers.wantsPrevious(event.key);
      if (
        isWanted &&
        event.previousMain > 0 &&
        !wanted.add(event.previousMain, event.previousSub)
      ) {
        return false;
      }
      return bytes < sliceReadBytesMax;
    };
    this.#source().eventsBetween(
      position,
      this.#source().currentRevision,
      sliceRecordsMax,
      visit,
      sub,
    );
  }

  #load(sweep: Sweep): void {
    // Reset the count of misses if the sweep made progress.
    if (this.#records > 0) sweep.attempts.progressed();
    sweep.isLoading = true;
    whenLoaded(this.#source(), () => {
      sweep.isLoading = false;
      this.#wake();
    });
  }

  #read(event: StoreEvent): boolean {
    const revision = event.mainRevision;
    const sweep = this.#sweep!;
    const { fanout, watchers } = sweep;
    if (revision !== this.#lastRevision) {
      if (isFull(fanout)) return false;
      if (this.#readBytes >= sliceReadBytesMax) return false;
      assert(
        revision > this.#lastRevision,
        "history is read in order",
        revision,
        this.#lastRevision,
      );
      this.#lastRevision = revision;
    } else if (this.#records >= this.#recordsMax) {
      this.#endSub = event.subRevision;
      return false;
    }
    // A cold record may end the slice before or after this event.
    sweep.position = revision;
    sweep.sub = event.subRevision;
    fanout.gather(event, watchers);
    sweep.sub++;
    this.#records++;
    this.#readBytes += event.kv.length;
    return true;
  }

  /** Marks the watchers of a finished sweep as synced, as many as the budget allows. */
  #settle(sweep: Sweep, budget: number): number {
    const settled = sweep.watchers.take(budget);
    for (const watcher of settled) {
      watcher.reached(sweep.position);
      watcher.state = WatcherState.synced;
      watcher.options &= ~option.batches;
      watcher.stream.behindCount--;
      this.#counts.slowWatchers--;
      this.#synced.add(watcher);
    }
    return settled.length;
  }

  /**
   * Handles a compaction that overtook the sweep. Watchers that needed the removed history are
   * canceled, and the others continue.
   */
  #skipCompacted(sweep: Sweep): void {
    const compacted = this.#source().historyFrom;
    // The rest of a half-read revision is gone, so drop the first half too.
    sweep.fanout.drop();
    sweep.sub = 0;
    for (const watcher of sweep.watchers.take(Number.MAX_SAFE_INTEGER)) {
      if (watcher.nextRevision < compacted) this.#end(watcher);
      else this.#attach(sweep, watcher);
    }
    sweep.position = compacted;
  }

  #end(watcher: Watcher): void {
    watcher.state = WatcherState.ended;
    watcher.stream.behindCount--;
    this.#counts.slowWatchers--;
    this.#counts.watchers--;
    watcher.stream.sink.compacted(watcher.id, this.#source().compactedRevision);
  }

  #close(sweep: Sweep): void {
    this.#sweeps.splice(this.#sweeps.indexOf(sweep), 1);
    sweep.fanout.drop();
    this.#spare.push(sweep.fanout);
    const waiting = this.#waiting;
    this.#waiting = new Set();
    this.#assign([...waiting]);
  }
}
