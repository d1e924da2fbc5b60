// etcdserverpb.Watch: connects each bidirectional stream to the watch hub.
import {
  Code,
  errors,
  revocationRevision,
  watchCancelReasons,
} from "../../../core/errors/index.ts";
import {
  decodeWatchRequest,
  encodeResponseHeader,
  exactWatchId,
  MalformedError,
  type WatchCreateRequest,
  type WatchRequest,
  type WatchResponse,
} from "../../../core/proto/index.ts";
import {
  type CallUsage,
  type ServerCall,
  type Status,
  whenCancelled,
} from "../../../io/grpc/index.ts";
import type { EventRun, WatchId, WatchSink, WatchStream } from "../../../core/mvcc/watch/index.ts";
import { fits } from "../waits.ts";
import type { Handlers } from "../service.ts";
import { WatchAccess } from "./watch-access.ts";
import { WatchOutbox } from "./watch-outbox.ts";
import { plainResponse, RunResponses } from "./watch-response.ts";
import type { WatchServiceOptions } from "./watch-options.ts";

const filterNoPut = 0;
const filterNoDelete = 1;
const invalidWatchId = -1;
/**
 * While memory is not scarce, a stream buffers this much before its watchers pause. It is enough
 * for several turns of large writes with previous values, because catching up from history costs
 * more than delivering events directly.
 */
const streamBytesMax = 8 * 1024 * 1024;

/** Requests of one stream that are handled before yielding. */
const requestsPerStepMax = 128;

const deadlineExceeded = { code: Code.DeadlineExceeded, message: "context deadline exceeded" };

export function watchHandlers(options: WatchServiceOptions): Handlers<"etcdserverpb.Watch"> {
  const openCalls = new Set<WatchCall>();
  options.permissions.onUserDeleted((user) => {
    for (const call of openCalls) call.userDeleted(user);
  });
  return { Watch: (call) => new WatchCall(options, call, openCalls) };
}

/** One Watch stream of a client. */
class WatchCall implements WatchSink {
  readonly call: ServerCall;
  readonly #options: WatchServiceOptions;
  readonly #watchers: WatchStream;
  readonly #outbox: WatchOutbox;
  readonly #access: WatchAccess;
  readonly #openCalls: Set<WatchCall>;
  #accounts: WatcherAccounts | undefined;
  /** The first revision that each forbidden watcher was denied in the current delivery. */
  #withheld: Map<WatchId, number> | undefined;
  #hasRevoked = false;
  /** Why the stream's watchers are paused, if they are. They catch up from history afterwards. */
  #waitsFor: "client" | "scheduler" | "memory" | undefined;
  #requestsLeft = requestsPerStepMax;
  #closed = false;
  readonly #resume = (): void => {
    if (this.#closed) return;
    this.#waitsFor = undefined;
    this.#watchers.drained();
    this.#paceRequests();
  };

  constructor(options: WatchServiceOptions, call: ServerCall, openCalls: Set<WatchCall>) {
    this.#options = options;
    this.#openCalls = openCalls.add(this);
    this.call = call;
    this.#access = new WatchAccess(options.permissions, call);
    this.#watchers = options.hub.openStream(this);
    this.#outbox = new WatchOutbox(call, options.scheduler, () => {
      if (this.#waitsFor === "client") this.#resume();
    });
    whenCancelled(call, (reason) =>
      this.end(reason === "deadline" ? deadlineExceeded : errors.watchCanceled()),
    );
    options.leaderStreams.add(call);
  }

  get ready(): boolean {
    return this.#waitsFor === undefined && !this.#closed;
  }

  get awaitsTurn(): boolean {
    return this.#waitsFor === "scheduler";
  }

  /**
   * Returns true if the events may be sent now. Otherwise the stream waits, either for the
   * scheduler's next round or for memory, and its watchers catch up from history afterwards.
   */
  takes(run: EventRun): boolean {
    const { call } = this;
    const { scheduler } = this.#options;
    if (!scheduler.hasEventBudget) scheduler.later(call, this.#resume);
    else if (fits(this.#options, call, run.byteLength) || call.holder!.fits(run.byteLength, run))
      return true;
    else call.holder!.wait(run.byteLength, this.#resume);
    this.#waitsFor = scheduler.hasEventBudget ? "memory" : "scheduler";
    return false;
  }

  /** Handles one request. An invalid one ends at most this stream. */
  message(bytes: Uint8Array): void {
    if (this.#closed) return;
    if (--this.#requestsLeft === 0) this.#yield();
    let request: WatchRequest;
    try {
      request = decodeWatchRequest(bytes);
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      const message = `grpc: failed to unmarshal the received message: ${error.message}`;
      return this.end({ code: Code.Internal, message });
    }
    const union = request.requestUnion;
    switch (union?.case) {
      case "createRequest":
        return this.#create(union.value, idOf(union.value, bytes));
      case "cancelRequest":
        return this.#cancel(idOf(union.value, bytes));
      case "progressRequest":
        return this.#watchers.requestProgress();
      case undefined:
        // etcd ignores it too: a client may speak a later version of the protocol.
        return;
    }
  }

  /** The client sends no more requests. Its watchers stay until the call ends. */
  halfClose(): void {}

  events(watchId: WatchId, run: EventRun, fragment: boolean): void {
    if (this.#access.revocationOf(watchId, this.#watchers) !== undefined)
      return this.#withhold(watchId, run);
    const { failpoints } = this.#options;
    failpoints?.reach("beforeSendWatchResponse", (ms) => {
      failpoints.after(ms, this.#outbox.hold());
      this.#waitsFor = "client";
    });
    if (run.previousReads > 0) this.#options.countRanges?.(run.previousReads);
    this.#options.scheduler.countEvents(run.byteLength);
    this.#accounts?.countEvents(watchId, run.byteLength);
    const { carried } = run;
    let responses: RunResponses;
    if (carried instanceof RunResponses) responses = carried;
    else {
      const header = this.#options.header(run.headerRevision);
      responses = new RunResponses(run, encodeResponseHeader(header));
      run.carried = responses;
    }
    const { fragmentBytesMax } = this.#options;
    if (run.isLong && this.call.sendPart !== undefined) {
      this.#outbox.sendLong(
        run,
        responses.pieces(watchId, fragment ? fragmentBytesMax : undefined, {
          measures: this.call.measurePart !== undefined,
        }),
      );
    } else if (fragment) {
      for (const part of responses.fragments(watchId, fragmentBytesMax)) this.#outbox.send(part);
    } else this.#outbox.send(responses.for(watchId));
    this.#checkBuffer();
  }

  progress(watchId: WatchId, revision: number): void {
    this.#answer(watchId, {}, revision);
  }

  compacted(watchId: WatchId, compactedRevision: number): void {
    this.#accounts?.remove(watchId);
    // etcd leaves reason and header revision empty here (sendLoop in v3rpc/watch.go).
    this.#answer(watchId, { canceled: true, compactRevision: compactedRevision }, 0);
  }

  /** Cancels every watcher as a revocation does, with one of `watchCancelReasons`. The stream stays open. */
  revokeAll(cancelReason: string): void {
    this.#revoke(() => cancelReason);
  }

  /** A deletion does not wait for the next event as other revocations do, because the name may be back by then. */
  userDeleted(user: string): void {
    if (this.#access.user !== user) return;
    if (this.#options.permissions.isEnabled()) this.revokeAll(watchCancelReasons.permissionDenied);
    this.#access.forgetUser();
  }

  /** Ends the call and every watcher on it. Does nothing the second time. */
  end(status: Status): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#openCalls.delete(this);
    this.#outbox.close();
    this.call.onDrain = undefined;
    this.#options.leaderStreams.remove(this.call);
    this.#watchers.close();
    this.#accounts?.clear();
    if (!this.call.ended) this.call.end({ code: status.code, message: status.message });
  }

  /**
   * Drops a forbidden watcher's events, and cancels all forbidden watchers. That includes the idle
   * ones, because Go's proxy keeps a stream and its token for as long as it has a watcher.
   */
  #withhold(watchId: WatchId, { firstRevision }: EventRun): void {
    if (this.#withheld === undefined) {
      this.#withheld = new Map();
      this.#revoke((id) => this.#access.revocationOf(id, this.#watchers));
    }
    if (!this.#withheld.has(watchId)) this.#withheld.set(watchId, firstRevision);
  }

  /**
   * Cancels the watchers that have a reason. The response has the form of a compaction's, because
   * Go's client reports no other cancellation as an error, and Go's proxy forwards no other. A client
   * that resumes at `compactRevision` skips nothing.
   */
  #revoke(reasonOf: (watchId: WatchId) => string | undefined): void {
    this.#watchers.endWatchers((watchId, undeliveredRevision) => {
      const cancelReason = reasonOf(watchId);
      if (cancelReason === undefined) return false;
      const compactRevision = this.#withheld?.get(watchId) ?? undeliveredRevision;
      this.#withheld?.delete(watchId);
      if (this.#withheld?.size === 0) this.#withheld = undefined;
      this.#hasRevoked = true;
      this.#access.forget(watchId);
      this.#accounts?.remove(watchId);
      const revision = revocationRevision(this.#watchers.optionsOf(watchId));
      this.#answer(watchId, { canceled: true, compactRevision, cancelReason }, revision);
      return true;
    });
  }

  /** Defers further requests to a later round, because a client may send thousands in one packet. */
  #yield(): void {
    this.call.pause();
    this.#options.scheduler.later(this.call, () => {
      this.#requestsLeft = requestsPerStepMax;
      this.#paceRequests();
    });
  }

  /** As in etcd, the stream stops reading requests while its client is not reading the responses. */
  #paceRequests(): void {
    if (this.#waitsFor === "client") this.call.pause();
    else if (!this.#closed && this.#requestsLeft > 0) this.call.resume();
  }

  #create(request: WatchCreateRequest, chosenId: WatchId): void {
    const options = this.#options;
    if (request.startRevision < 0) return this.#refuse(watchCancelReasons.negativeStart);
    const { rangeEnd } = request;
    const key = request.key.length === 0 ? Uint8Array.of(0) : request.key;
    const denied = this.#access.refusalOf(key, rangeEnd);
    // Go's proxy hides a refusal from its clients. It may still serve them on this stream, with the
    // token of the user whose revocation has made them watch again.
    const mayBeProxy = this.#hasRevoked && revocationRevision(request) > 0;
    // A login that has expired must be refused, so that the client renews it.
    const isRevoked = mayBeProxy && denied === watchCancelReasons.permissionDenied;
    if (denied !== undefined && !isRevoked) return this.#refuse(denied);
    const { watchId, refused } = this.#watchers.create({
      key,
      rangeEnd,
      startRevision: request.startRevision,
      watchId: chosenId,
      noPut: request.filters.includes(filterNoPut),
      noDelete: request.filters.includes(filterNoDelete),
      previousKv: request.prevKv,
      progressNotify: request.progressNotify,
      fragment: request.fragment,
    });
    if (refused !== undefined) return this.#refuse(denied ?? refused);
    if (denied !== undefined) return this.#revokeNew(watchId, request, denied);
    const usage = options.usageOf?.(this.call, key);
    if (usage !== undefined)
      (this.#accounts ??= new WatcherAccounts(this.call)).add(watchId, usage);
    this.#answer(watchId, { created: true }, options.currentRevision());
  }

  /** Confirms a forbidden watcher, and revokes it before it can get an event. */
  #revokeNew(watchId: WatchId, request: WatchCreateRequest, cancelReason: string): void {
    this.#watchers.cancel(watchId);
    const revision = this.#options.currentRevision();
    const compactRevision = request.startRevision || revision + 1;
    this.#answer(watchId, { created: true }, revision);
    const cancellation = { canceled: true, compactRevision, cancelReason };
    this.#answer(watchId, cancellation, revocationRevision(request));
  }

  #refuse(cancelReason: string): void {
    const refusal = { created: true, canceled: true, cancelReason };
    this.#answer(invalidWatchId, refusal, this.#options.currentRevision());
  }

  #cancel(watchId: WatchId): void {
    if (!this.#watchers.cancel(watchId)) return;
    this.#access.forget(watchId);
    this.#accounts?.remove(watchId);
    this.#answer(watchId, { canceled: true }, this.#options.currentRevision());
  }

  #answer(watchId: WatchId, fields: Partial<WatchResponse>, revision: number): void {
    const header = this.#options.header(revision);
    this.#outbox.send(plainResponse(header, watchId, fields));
    this.#checkBuffer();
    if (this.#waitsFor === "client") this.call.pause();
  }

  /** Pauses the watchers until the client reads, if the stream has reached its buffer limit. */
  #checkBuffer(): void {
    const outbox = this.#outbox;
    if (!outbox.isBehind) return;
    if (this.#options.account.isScarce || outbox.bytes >= streamBytesMax) this.#waitsFor = "client";
  }
}

const idOf = ({ watchId }: { readonly watchId: number }, request: Uint8Array): WatchId =>
  Number.isSafeInteger(watchId) ? watchId : exactWatchId(request);

/** Attributes each watcher of a stream, and its events, to the usage record of its own key prefix. */
class WatcherAccounts {
  readonly #call: ServerCall;
  readonly #byWatcher = new Map<WatchId, CallUsage>();
  /**
   * True if some watcher has a different usage record than the call. The transport adds all sent
   * bytes to the call's record, so `countEvents` must then move them.
   */
  #isMixed = false;

  constructor(call: ServerCall) {
    this.#call = call;
  }

  add(watchId: WatchId, usage: CallUsage): void {
    const call = this.#call;
    // Switch the call's record only while nothing is buffered, because unread bytes must be
    // subtracted from the record that they were added to.
    if (this.#byWatcher.size === 0 && call.bufferedBytes === 0) call.usage = usage;
    if (usage !== call.usage) this.#isMixed = true;
    this.#byWatcher.set(watchId, usage);
    usage.watchers++;
  }

  remove(watchId: WatchId): void {
    const usage = this.#byWatcher.get(watchId);
    if (usage !== undefined) usage.watchers--;
    this.#byWatcher.delete(watchId);
  }

  clear(): void {
    for (const watchId of this.#byWatcher.keys()) this.remove(watchId);
  }

  countEvents(watchId: WatchId, bytes: number): void {
    if (!this.#isMixed) return;
    const [own, shared] = [this.#byWatcher.get(watchId), this.#call.usage];
    if (own !== undefined) own.sentBytes += bytes;
    if (own !== undefined && shared !== undefined) shared.sentBytes -= bytes;
  }
}
