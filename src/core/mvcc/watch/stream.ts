import { assert, bytesFromLatin1, latin1FromBytes } from "../../../base/index.ts";
import { watchCancelReasons } from "../../errors/index.ts";
import type { WatchSink } from "./source.ts";
import type { WatchId } from "./watch-id.ts";
import { openEnd, option, singleKey, Watcher, WatcherState } from "./watcher.ts";

/** A client's watch request. Bytes are borrowed. */
export interface WatchSpec {
  /** Empty stands for the smallest key, one zero byte. */
  readonly key: Uint8Array;
  /** Empty: the key alone. One zero byte: every key from `key` on. Otherwise the end, exclusive. */
  readonly rangeEnd: Uint8Array;
  /** 0: from the next revision on. Must not be negative. */
  readonly startRevision: number;
  /** 0 selects the next free ID. */
  readonly watchId: WatchId;
  readonly noPut: boolean;
  readonly noDelete: boolean;
  readonly previousKv: boolean;
  readonly progressNotify: boolean;
  readonly fragment: boolean;
}

/**
 * The result of creating a watcher. `refused` is etcd's text for the reason
 * (storage/mvcc/watcher.go).
 */
export type WatchCreated =
  | { readonly watchId: WatchId; readonly refused?: undefined }
  | { readonly watchId: -1; readonly refused: string };

const emptyRange: WatchCreated = { watchId: -1, refused: watchCancelReasons.emptyRange };
const duplicateId: WatchCreated = { watchId: -1, refused: watchCancelReasons.duplicateId };

/** What a stream needs of its hub. */
export interface StreamHost {
  /** The newest revision, if it is fully published; otherwise undefined. */
  progressRevision(): number | undefined;
  /** The newest published revision. */
  publishedRevision(): number;
  readonly deferred: {
    beforePark(watcher: Watcher): void;
    keepProgressRequest(stream: WatchStream): void;
  };
  /** Adds a new watcher as synced or unsynced, depending on its start revision. */
  admit(watcher: Watcher, startRevision: number): void;
  /** Resumes a parked watcher. */
  resume(watcher: Watcher): void;
  /** Takes a watcher out of whatever list of the hub it is in. */
  dismiss(watcher: Watcher): void;
  flush(): void;
  /** Asserts that no delivery is under way. */
  assertQuiet(): void;
  /** Runs the task now, or after the delivery that is under way. */
  whenQuiet(task: () => void): void;
  streamParked(): void;
  watchProgress(stream: WatchStream): void;
  streamClosed(stream: WatchStream): void;
}

/** The watchers of one client stream, by id. */
export class WatchStream {
  readonly sink: WatchSink;
  readonly #host: StreamHost;
  readonly #watchers = new Map<WatchId, Watcher>();
  #nextId = 0;
  #parked: Watcher | undefined;
  #progressWanted = false;
  #closed = false;
  /** How many live watchers are not synced. Kept by the hub. */
  behindCount = 0;
  /** When the next progress tick of this stream is due, in the hub's milliseconds. */
  progressDueMs = 0;
  progressPeriodMs = 0;

  /** Made by `WatchHub.openStream`. */
  constructor(sink: WatchSink, host: StreamHost) {
    this.sink = sink;
    this.#host = host;
  }

  /**
   * Adds a watcher. It sends nothing to the sink, so that the caller can acknowledge the watcher
   * before the hub's next delivery.
   */
  create(spec: WatchSpec): WatchCreated {
    this.#host.assertQuiet();
    assert(!this.#closed, "a closed stream takes no watcher");
    assert(
      spec.startRevision >= 0,
      "a negative start revision was refused before",
      spec.startRevision,
    );
    const key = spec.key.length === 0 ? "\0" : latin1FromBytes(spec.key);
    const rangeEnd = latin1FromBytes(spec.rangeEnd);
    const end = rangeEnd === "\0" ? openEnd : rangeEnd;
    if (end !== singleKey && key >= end) return emptyRange;
    const watchId = spec.watchId === 0 ? this.#freeId() : spec.watchId;
    if (this.#watchers.has(watchId)) return duplicateId;
    const options = optionsOf(spec);
    const range = { id: watchId, stream: this as WatchStream, key, end, options };
    const watcher = new Watcher({ ...range, nextRevision: 0 });
    this.#watchers.set(watchId, watcher);
    this.#host.admit(watcher, spec.startRevision);
    if (spec.progressNotify) this.#host.watchProgress(this);
    return { watchId };
  }

  get size(): number {
    return this.#watchers.size;
  }

  /** Returns the range of an existing watcher, in the form of its request. */
  rangeOf(watchId: WatchId): Pick<WatchSpec, "key" | "rangeEnd"> {
    const { key, end } = this.#watchers.get(watchId)!;
    return { key: bytesFromLatin1(key), rangeEnd: bytesFromLatin1(end === openEnd ? "\0" : end) };
  }

  /** Returns two options of an existing watcher, in the form of its request. */
  optionsOf(watchId: WatchId): { prevKv: boolean; progressNotify: boolean } {
    const watcher = this.#watchers.get(watchId)!;
    return { prevKv: watcher.has(option.previous), progressNotify: watcher.has(option.progress) };
  }

  /** Cancels a watcher and frees its ID. Returns false if there is no watcher with that ID. */
  cancel(watchId: WatchId): boolean {
    this.#host.assertQuiet();
    const watcher = this.#watchers.get(watchId);
    if (watcher === undefined) return false;
    this.#watchers.delete(watchId);
    this.#dismiss(watcher);
    return true;
  }

  /**
   * Offers each live watcher to `ends`, with the first revision that the sink was not given, and ends
   * it if that returns true. Its ID stays taken, as after a compaction. During a delivery, all this
   * happens right after it.
   */
  endWatchers(ends: (watchId: WatchId, undeliveredRevision: number) => boolean): void {
    this.#host.whenQuiet(() => {
      this.#host.flush();
      for (const watcher of this.#watchers.values()) {
        if (this.#closed) return;
        if (watcher.state === WatcherState.ended) continue;
        const passed = watcher.state === WatcherState.synced ? this.#host.publishedRevision() : 0;
        if (!ends(watcher.id, Math.max(watcher.nextRevision, passed + 1)) || this.#closed) continue;
        this.#dismiss(watcher);
        watcher.state = WatcherState.ended;
      }
    });
  }

  /**
   * Sends a progress response with id -1, if every watcher is synced and has reached its start revision.
   * If the sink is full, this is retried when it drains.
   */
  requestProgress(): void {
    this.#host.assertQuiet();
    if (this.#closed) return;
    // Earlier events must be sent before the progress response.
    this.#host.flush();
    if (!this.sink.ready) {
      this.#progressWanted = true;
      return;
    }
    this.#progressWanted = false;
    if (this.behindCount > 0) this.#host.deferred.keepProgressRequest(this);
    const revision = this.#host.progressRevision();
    if (revision === undefined || this.behindCount > 0) return;
    let live = 0;
    for (const watcher of this.#watchers.values()) {
      if (watcher.state === WatcherState.ended) continue;
      if (awaitsStart(watcher, revision)) return;
      live++;
    }
    if (live > 0) this.sink.progress(-1, revision);
  }

  /** Call this when the sink is ready for events again. */
  drained(): void {
    this.#host.whenQuiet(() => this.#resume());
  }

  /** Ends every watcher. The sink is not used any more. */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#host.whenQuiet(() => {
      for (const watcher of this.#watchers.values()) this.#dismiss(watcher);
      this.#watchers.clear();
      this.#host.streamClosed(this);
    });
  }

  /**
   * Suspends a watcher until the sink drains, when it resumes at `nextRevision`. The caller has
   * already removed it from its index.
   */
  park(watcher: Watcher, nextRevision: number): void {
    this.#host.deferred.beforePark(watcher);
    if (watcher.state === WatcherState.synced) {
      this.behindCount++;
      this.#host.streamParked();
    }
    watcher.state = WatcherState.parked;
    watcher.nextRevision = nextRevision;
    watcher.next = this.#parked;
    if (this.#parked !== undefined) this.#parked.previous = watcher;
    this.#parked = watcher;
  }

  /**
   * Sends a progress notification to each synced watcher that requested them and has received no
   * event since the last tick.
   */
  tickProgress(revision: number | undefined): void {
    for (const watcher of this.#watchers.values()) {
      if (!watcher.has(option.progress)) continue;
      const due = watcher.has(option.progressDue);
      watcher.options |= option.progressDue;
      if (!due || revision === undefined || watcher.state !== WatcherState.synced) continue;
      if (this.#closed || !this.sink.ready || awaitsStart(watcher, revision)) continue;
      this.sink.progress(watcher.id, revision);
    }
  }

  #freeId(): number {
    while (this.#watchers.has(this.#nextId)) this.#nextId++;
    return this.#nextId++;
  }

  #resume(): void {
    if (this.#closed) return;
    let watcher = this.#parked;
    this.#parked = undefined;
    while (watcher !== undefined) {
      const next: Watcher | undefined = watcher.next;
      watcher.next = undefined;
      watcher.previous = undefined;
      this.#host.resume(watcher);
      watcher = next;
    }
    if (this.#progressWanted) this.requestProgress();
  }

  #dismiss(watcher: Watcher): void {
    if (watcher.state === WatcherState.parked) {
      if (watcher.previous === undefined) this.#parked = watcher.next;
      else watcher.previous.next = watcher.next;
      if (watcher.next !== undefined) watcher.next.previous = watcher.previous;
    }
    this.#host.dismiss(watcher);
  }
}

/** Whether the store has yet to reach the revision the watcher was asked to start at. */
const awaitsStart = (watcher: Watcher, revision: number): boolean =>
  watcher.has(option.awaitsStart) && revision < watcher.nextRevision;

function optionsOf(spec: WatchSpec): number {
  let options = 0;
  if (spec.previousKv) options |= option.previous;
  if (spec.noPut) options |= option.noPut;
  if (spec.noDelete) options |= option.noDelete;
  if (spec.fragment) options |= option.fragment;
  if (spec.progressNotify) options |= option.progress | option.progressDue;
  return options;
}
