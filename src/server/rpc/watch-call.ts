import { ownBytes } from "../../base/index.ts";
import { Code, errors, watchCancelReasons } from "../../core/errors/index.ts";
import {
  decodeWatchRequest,
  encodeResponseHeader,
  encodeWatchResponse,
  makeWatchResponse,
  MalformedError,
  type WatchCreateRequest,
  type WatchRequest,
  type WatchResponse,
} from "../../core/proto/index.ts";
import type { ServerCall, Status } from "../../io/grpc/index.ts";
import type { WatchSink, WatchStream, EventRun } from "../../core/mvcc/watch/index.ts";
import type { LongRunReader } from "./long-runs.ts";
import { WatcherAccounts } from "./watcher-accounts.ts";
import { type ResponsePiece, RunResponses } from "./watch-response.ts";
import type { WatchFailpoints, WatchServiceOptions } from "./watch-options.ts";

/** The service that a call belongs to. It keeps the account of unsent bytes for all calls. */
interface WatchOwner {
  readonly options: WatchServiceOptions;
  readonly allowance: number;
  heldBytes: number;
  release(call: WatchCall, heldBytes: number): void;
}

const filterNoPut = 0;
const filterNoDelete = 1;
const invalidWatchId = -1;
/** Bytes of a long response sent before yielding. */
const turnBytes = 512 * 1024;

/** Requests of one stream that are handled before yielding. */
const turnRequests = 128;

const deadlineExceeded = { code: Code.DeadlineExceeded, message: "context deadline exceeded" };

/** One Watch stream of a client. */
export class WatchCall implements WatchSink, LongRunReader {
  readonly call: ServerCall;
  longBytesSent = 0;
  readonly #service: WatchOwner;
  readonly #watchers: WatchStream;
  #accounts: WatcherAccounts | undefined;
  /** The transport's buffer is full. It calls back when it has drained. */
  #full = false;
  /** Requests wait, because the client does not read our answers. */
  #paused = false;
  #requestsLeft = turnRequests;
  #closed = false;
  /** What waits while a failpoint holds the stream up. */
  #held: Uint8Array[] | undefined;
  /** The rest of a long response. All other responses wait for it. */
  #long: { readonly run: EventRun; readonly pieces: Iterator<ResponsePiece, void> } | undefined;
  /** This stream's bytes, as last counted in the service's total. */
  #heldBytes = 0;
  readonly #resume = (): void => {
    if (!this.#closed) this.#drained();
  };

  constructor(service: WatchOwner, call: ServerCall) {
    this.#service = service;
    this.call = call;
    this.#watchers = service.options.hub.openStream(this);
    call.onDrain = () => this.#drained();
    call.onCancel = (reason) =>
      this.end(reason === "deadline" ? deadlineExceeded : errors.watchCanceled());
  }

  get ready(): boolean {
    if (!this.#full && this.call.isBacklogged === true) {
      // The watchers catch up from history when their connection has been read.
      this.#full = true;
      this.call.afterBacklog!(this.#resume);
    }
    const { eventPace } = this.#service.options;
    if (eventPace?.isFull === true && !this.#full && this.call.usage?.goesFirst === false) {
      this.#full = true;
      eventPace.wait(this.#resume);
    }
    return !this.#full && !this.#closed;
  }

  takesLong(run: EventRun): boolean {
    const { longRuns } = this.#service.options;
    if (longRuns === undefined || longRuns.hasRoomFor(run)) return true;
    this.#full = true;
    longRuns.wait(this.#resume);
    return false;
  }

  /** Resets the stream. Its client sees Internal, after which etcd's client resumes its watchers. */
  abort(): void {
    this.call.abort?.();
    this.end({ code: Code.Internal, message: "the events were not read in time" });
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
        return this.#create(union.value);
      case "cancelRequest":
        return this.#cancel(union.value.watchId);
      case "progressRequest":
        return this.#watchers.requestProgress();
      case undefined:
        // etcd ignores it too: a client may speak a later version of the protocol.
        return this.#service.options.onUnknownRequest?.(this.call);
    }
  }

  /** The client sends no more requests. Its watchers stay until the call ends. */
  halfClose(): void {}

  events(watchId: number, run: EventRun, fragment: boolean): void {
    const { failpoints } = this.#service.options;
    failpoints?.reach("beforeSendWatchResponse", (ms) => this.#hold(failpoints, ms));
    if (run.previousReads > 0) this.#service.options.countRanges?.(run.previousReads);
    this.#service.options.eventPace?.spend(run.byteLength);
    this.#accounts?.countEvents(watchId, run.byteLength);
    const { carried } = run;
    let responses: RunResponses;
    if (carried instanceof RunResponses) responses = carried;
    else {
      const header = this.#service.options.header(run.headerRevision);
      responses = new RunResponses(run, encodeResponseHeader(header));
      run.carried = responses;
    }
    const { fragmentBytesMax } = this.#service.options;
    if (run.isLong && this.#held === undefined && this.call.sendPart !== undefined) {
      this.#held = [];
      this.#full = true;
      const pieces = responses.pieces(watchId, fragment ? fragmentBytesMax : undefined);
      this.#long = { run, pieces };
      this.#service.options.longRuns?.hold(run, this);
      this.#sendLongResponse();
      return;
    }
    if (!fragment) {
      this.#send(responses.for(watchId));
      return;
    }
    for (const part of responses.fragments(watchId, fragmentBytesMax)) this.#send(part);
  }

  progress(watchId: number, revision: number): void {
    this.#answer({ watchId }, revision);
  }

  compacted(watchId: number, compactedRevision: number): void {
    this.#accounts?.remove(watchId);
    // etcd leaves reason and header revision empty here (sendLoop in v3rpc/watch.go).
    this.#answer({ watchId, canceled: true, compactRevision: compactedRevision }, 0);
  }

  /** Updates the service's total of unsent bytes. */
  recount(): void {
    const { bufferedBytes } = this.call;
    this.#service.heldBytes += bufferedBytes - this.#heldBytes;
    this.#heldBytes = bufferedBytes;
  }

  /** Ends the call and every watcher on it. Does nothing the second time. */
  end(status: Status): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#service.options.longRuns?.cancel(this.#resume);
    this.#releaseLong();
    this.call.onDrain = undefined;
    this.call.onCancel = undefined;
    this.#service.release(this, this.#heldBytes);
    this.#service.options.eventPace?.cancel(this.#resume);
    this.#watchers.close();
    this.#accounts?.clear();
    if (!this.call.ended) this.call.end({ code: status.code, message: status.message });
  }

  /** Leaves further requests for a later round. A client may send thousands in one packet. */
  #yield(): void {
    this.call.pause();
    this.#service.options.pace.later(() => {
      this.#requestsLeft = turnRequests;
      if (!this.#closed && !this.#paused) this.call.resume();
    }, this.call);
  }

  #create(request: WatchCreateRequest): void {
    const { options } = this.#service;
    if (request.startRevision < 0) return this.#refuse(watchCancelReasons.negativeStart);
    const { rangeEnd } = request;
    const key = request.key.length === 0 ? Uint8Array.of(0) : request.key;
    const denied = options.checkPermission(this.call, key, rangeEnd);
    if (denied !== undefined) return this.#refuse(denied);
    const { watchId, refused } = this.#watchers.create({
      key,
      rangeEnd,
      startRevision: request.startRevision,
      watchId: request.watchId,
      noPut: request.filters.includes(filterNoPut),
      noDelete: request.filters.includes(filterNoDelete),
      previousKv: request.prevKv,
      progressNotify: request.progressNotify,
      fragment: request.fragment,
    });
    if (refused !== undefined) return this.#refuse(refused);
    const usage = options.usageOf?.(this.call, key);
    if (usage !== undefined)
      (this.#accounts ??= new WatcherAccounts(this.call)).add(watchId, usage);
    this.#answer({ watchId, created: true }, options.currentRevision());
  }

  #refuse(cancelReason: string): void {
    const refusal = { watchId: invalidWatchId, created: true, canceled: true, cancelReason };
    this.#answer(refusal, this.#service.options.currentRevision());
  }

  #cancel(watchId: number): void {
    if (!this.#watchers.cancel(watchId)) return;
    this.#accounts?.remove(watchId);
    this.#answer({ watchId, canceled: true }, this.#service.options.currentRevision());
  }

  #answer(fields: Partial<WatchResponse>, revision: number): void {
    const header = this.#service.options.header(revision);
    const belowMark = this.#send(encodeWatchResponse(makeWatchResponse({ ...fields, header })));
    // Stop reading requests from a client that does not read answers, as etcd does.
    if (belowMark || this.#paused) return;
    this.#paused = true;
    this.call.pause();
  }

  #send(message: Uint8Array): boolean {
    if (this.#closed) return true;
    if (this.#held !== undefined) {
      this.#held.push(ownBytes(message));
      return false;
    }
    const belowMark = this.call.send(message);
    this.recount();
    if (!belowMark && this.#heldBytes >= this.#service.allowance) this.#full = true;
    return belowMark;
  }

  /** Sends nothing for `ms`, as if the client had stopped reading. */
  #hold(failpoints: WatchFailpoints, ms: number): void {
    if (this.#held !== undefined) return;
    this.#held = [];
    this.#full = true;
    failpoints.after(ms, () => this.#sendHeld(true));
  }

  #sendHeld(belowMarkBefore: boolean): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    // The last one tells whether the client reads; if it does not, `onDrain` follows.
    const belowMark = held.map((message) => this.#send(message)).at(-1) ?? belowMarkBefore;
    if (belowMark && !this.#closed) this.#drained();
  }

  /** One turn of a long response. */
  #sendLongResponse(): void {
    const { pace } = this.#service.options;
    let belowMark = true;
    for (let left = turnBytes; left > 0 && belowMark;) {
      if (this.#closed || this.#long === undefined) return;
      const { value: piece } = this.#long.pieces.next();
      if (piece === undefined) {
        this.#releaseLong();
        return this.#sendHeld(belowMark);
      }
      belowMark = this.call.sendPart!(piece.bytes, piece.total);
      left -= piece.bytes.length;
      this.longBytesSent += piece.bytes.length;
    }
    this.recount();
    // Otherwise `onDrain` continues.
    if (belowMark) pace.later(() => this.#sendLongResponse());
  }

  #releaseLong(): void {
    const long = this.#long;
    this.#long = undefined;
    if (long !== undefined) this.#service.options.longRuns?.release(long.run, this);
  }

  #drained(): void {
    if (this.#long !== undefined) {
      return this.#service.options.pace.later(() => this.#sendLongResponse());
    }
    if (this.#held !== undefined) return;
    this.recount();
    this.#full = false;
    this.#watchers.drained();
    if (!this.#paused) return;
    this.#paused = false;
    if (this.#requestsLeft > 0) this.call.resume();
  }
}
