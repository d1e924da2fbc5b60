import { Code } from "../../../core/errors/index.ts";
import * as proto from "../../../core/proto/index.ts";
import type { CallStatus, ClientCall } from "../../../io/grpc-client/index.ts";
import { type Metadata, statusOf, type Upstream } from "../upstream.ts";
import { EventBatch } from "./event-batch.ts";

export const watchPath: proto.MethodPath = "/etcdserverpb.Watch/Watch";
/** The fragments of one response are collected up to this size. */
const batchBytesMax = 1024 * 1024 * 1024;

/** A request that every member rejects. The rejection carries the member's current revision. */
const refusedRequest = proto.makeWatchCreateRequest({
  key: Uint8Array.of(2),
  rangeEnd: Uint8Array.of(1),
  startRevision: -1,
});

export interface WatcherEvents {
  onCreated(header: proto.ResponseHeader): void;
  onBatch(batch: EventBatch): void;
  /** A periodic progress notification. */
  onNotify?(header: proto.ResponseHeader): void;
  /** The member refused the watcher, or cancelled it. No event follows. */
  onCanceled(response: proto.WatchResponse): void;
  /** The stream ended. No event follows. */
  onLost(status: CallStatus): void;
}

/** One watcher on a member. */
export interface UpstreamWatcher {
  readonly id: number;
  readonly stream: UpstreamStream;
  readonly events: WatcherEvents;
  /** The number of progress requests that the stream sent before it requested this watcher. */
  readonly progressRequestsBefore: number;
  /** The member's revision when it created the watcher. */
  createdRevision: number | undefined;
  /** All events up to this revision were delivered. Zero until the member says so. */
  through: number;
  fragments: EventBatch | undefined;
}

/** A Watch stream to a member. It is open only while it has watchers. */
export class UpstreamStream {
  readonly #upstream: Upstream;
  readonly #metadata: Metadata;
  readonly #onIdle: (() => void) | undefined;
  readonly #watchers = new Map<number, UpstreamWatcher>();
  /** Ids that wait for their `created` response. A refusal has no id, but arrives in request order. */
  readonly #unanswered = new Set<number>();
  readonly #progressListeners = new Set<() => void>();
  #call: ClientCall | undefined;
  #isPaused = false;
  #lastId = 0;
  #progressRequests = 0;
  #progressResponses = 0;

  constructor(upstream: Upstream, metadata: Metadata, onIdle?: () => void) {
    this.#upstream = upstream;
    this.#metadata = metadata;
    this.#onIdle = onIdle;
  }

  watch(request: proto.WatchCreateRequest, events: WatcherEvents): UpstreamWatcher {
    const id = ++this.#lastId;
    this.#call ??= this.#open();
    const watcher = {
      id,
      stream: this,
      events,
      progressRequestsBefore: this.#progressRequests,
      createdRevision: undefined,
      through: 0,
      fragments: undefined,
    };
    this.#watchers.set(id, watcher);
    this.#unanswered.add(id);
    this.#send({ case: "createRequest", value: { ...request, watchId: id } });
    return watcher;
  }

  /** Cancels the watcher. It gets no further event. */
  cancel({ id }: UpstreamWatcher): void {
    if (!this.#watchers.delete(id)) return;
    if (this.#watchers.size > 0) this.#send({ case: "cancelRequest", value: { watchId: id } });
    else this.close();
  }

  /** Requests the member's revision. The callback gets undefined if the stream ends first. */
  askRevision(answer: (header: proto.ResponseHeader | undefined) => void): void {
    const watcher = this.watch(refusedRequest, {
      onCreated: (header) => {
        this.cancel(watcher);
        answer(header);
      },
      onBatch: () => {},
      onCanceled: ({ header }) => answer(header),
      onLost: () => answer(undefined),
    });
  }

  /**
   * Sends a progress request, and calls `listener` after the next progress response. A member sends
   * none while a watcher is behind.
   */
  requestProgress(listener?: () => void): void {
    if (this.#call === undefined) return;
    if (listener !== undefined) this.#progressListeners.add(listener);
    this.#progressRequests++;
    this.#send({ case: "progressRequest", value: {} });
  }

  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
    if (isPaused) this.#call?.pause();
    else this.#call?.resume();
  }

  /** Drops all watchers without telling them. */
  close(): void {
    const call = this.#call;
    this.#call = undefined;
    this.#watchers.clear();
    this.#unanswered.clear();
    this.#progressListeners.clear();
    this.#progressRequests = 0;
    this.#progressResponses = 0;
    call?.cancel();
    this.#onIdle?.();
  }

  #open(): ClientCall {
    const call: ClientCall = this.#upstream.open(
      { path: watchPath, metadata: this.#metadata },
      {
        onMessage: (bytes) => {
          if (this.#call !== call) return;
          try {
            this.#receive(proto.decodeWatchResponse(bytes));
          } catch (error) {
            this.#lose(statusOf(error));
          }
        },
        onEnd: (status) => {
          if (this.#call === call) this.#lose(status);
        },
      },
    );
    if (this.#isPaused) call.pause();
    return call;
  }

  #send(requestUnion: proto.WatchRequestRequestUnion): void {
    this.#call?.send(proto.encodeWatchRequest({ requestUnion }));
  }

  #lose(status: CallStatus): void {
    const watchers = [...this.#watchers.values()];
    this.close();
    for (const { events } of watchers) events.onLost(status);
  }

  #receive(response: proto.WatchResponse): void {
    const header = response.header ?? proto.makeResponseHeader({});
    let id = response.watchId;
    if (response.created) {
      id = this.#unanswered.values().next().value ?? 0;
      this.#unanswered.delete(id);
    } else if (id === -1) return this.#progressed(header.revision);
    const watcher = this.#watchers.get(id);
    if (watcher === undefined) return;
    if (response.canceled) {
      // etcd keeps a compacted watcher until it is cancelled, and ignores progress requests until
      // then.
      this.cancel(watcher);
      watcher.events.onCanceled(response);
    } else if (response.created) {
      watcher.createdRevision = header.revision;
      watcher.events.onCreated(header);
    } else if (response.events.length > 0) this.#collect(watcher, response);
    else {
      watcher.through = Math.max(watcher.through, header.revision);
      watcher.events.onNotify?.(header);
    }
  }

  #collect(watcher: UpstreamWatcher, response: proto.WatchResponse): void {
    const batch = watcher.fragments ?? new EventBatch();
    batch.add(response);
    watcher.fragments = response.fragment ? batch : undefined;
    if (batch.bytes > batchBytesMax) {
      const message = `the fragments of a watch response exceed ${batchBytesMax} bytes`;
      return this.#lose({ code: Code.ResourceExhausted, message });
    }
    if (response.fragment) return;
    watcher.events.onBatch(batch);
    watcher.through = Math.max(watcher.through, batch.lastRevision);
  }

  /**
   * Handles a progress response. A `created` response can overtake an older progress response,
   * which then says nothing about the new watcher. So the response counts for a watcher only if its
   * revision, or its position among the progress responses, proves that it is newer than the
   * watcher.
   */
  #progressed(revision: number): void {
    this.#progressResponses++;
    let isAmbiguous = false;
    for (const watcher of this.#watchers.values()) {
      const { createdRevision, progressRequestsBefore } = watcher;
      if (createdRevision === undefined) continue;
      if (revision > createdRevision || this.#progressResponses > progressRequestsBefore) {
        watcher.through = Math.max(watcher.through, revision);
      } else isAmbiguous = true;
    }
    const listeners = [...this.#progressListeners];
    if (isAmbiguous) this.requestProgress();
    else this.#progressListeners.clear();
    for (const listener of listeners) listener();
  }
}
