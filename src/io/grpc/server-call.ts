// One gRPC call on an HTTP/2 stream.
import { emptyBytes, InvariantError, ownBytes } from "../../base/index.ts";
import { Code } from "../../core/errors/index.ts";
import {
  type ErrorCode,
  errorCode,
  FieldList,
  type Http2Connection,
  Http2Stream,
  type RequestHead,
} from "../http2/index.ts";
import { AnswerEnds } from "./answer-ends.ts";
import type { Backlog } from "./backlog.ts";
import { type CallHead, readCallHead } from "./call-head.ts";
import {
  type CallHost,
  type CallStats,
  type ConnectionState,
  reportSlowCall,
} from "./call-host.ts";
import type { Deadlined } from "./deadline-wheel.ts";
import { quoted } from "./go-text.ts";
import { decompress } from "./decompress.ts";
import type { Piece } from "./kept-requests.ts";
import {
  lengthAt,
  MessageReader,
  type MessageSink,
  prefixBytes,
  writeLength,
} from "./message-reader.ts";
import type { Metadata } from "./metadata.ts";
import type { CallUsage, CancelReason, Peer, RequestSink, ServerCall } from "./method.ts";
import { okTrailers, type Status, trailersOf, trailersOnly } from "./status.ts";

/** `send` returns false above this many unread bytes. `onDrain` follows below half of it. */
export const sendBufferBytesHigh = 1024 * 1024;

/** A shorter request takes less memory than its call, and is not counted as pending. */
const countedRequestBytes = 2048;
/** A longer request needed a grant of window, and has waited for that. */
const grantedRequestBytes = 65_535;

/** A call with a shorter timeout checks the clock once more before its handler runs. */
const shortTimeoutMs = 20;

// The prefix of the message being sent; copied before the call that uses it returns.
const prefix = new Uint8Array(prefixBytes);

export class GrpcCall extends Http2Stream implements ServerCall, MessageSink, Deadlined {
  readonly path: string;
  readonly deadlineMs: number | undefined;
  onCancel: ((reason: CancelReason) => void) | undefined = undefined;
  onDrain: (() => void) | undefined = undefined;
  context: unknown = undefined;
  usage: CallUsage | undefined = undefined;
  wheelNext: Deadlined | undefined = undefined;
  wheelPrevious: Deadlined | undefined = undefined;
  wheelSlot = -1;
  readonly #host: CallHost;
  readonly #call: CallHead;
  #reader: MessageReader | undefined = undefined;
  #sink: RequestSink | undefined = undefined;
  /** The only request of a server-streaming call, until the client has closed its side. */
  #onlyRequest: Uint8Array | undefined = undefined;
  /** Nothing more of the request is wanted. */
  #wantsNoMore = false;
  #isPaused = false;
  /** Counted as begun, and not yet as ended. */
  #isStarted = false;
  #bodyEnded = false;
  #wantsDrain = false;
  /** The size of a complete request that waits for a full backlog to drain. */
  #parkedBytes = 0;
  #waitsFor: Backlog | undefined = undefined;
  /** What this call has added to its connection's backlogs. */
  #unreadBytes = 0;
  #pendingBytes = 0;
  /** Size of a unary request; -1 before it was whole. */
  #requestBytes = -1;
  /** The request, kept until its answer for the slow-call log. */
  #kept: Piece | undefined = undefined;
  #keptAt = 0;
  /** State of an answer that is sent in parts. */
  #parts: AnswerEnds | undefined = undefined;

  constructor(
    host: CallHost,
    connection: Http2Connection,
    id: number,
    head: RequestHead,
    isEnd: boolean,
  ) {
    super(connection, id, head, isEnd);
    this.#host = host;
    this.path = head.path;
    const call = (head.memo ??= readCallHead(head, host.methods, host.methodCounts)) as CallHead;
    this.#call = call;
    this.deadlineMs = call.timeoutMs === undefined ? undefined : this.openedMs + call.timeoutMs;
  }

  get metadata(): Metadata {
    return this.#call.metadata;
  }

  get peer(): Peer {
    return this.shared.peer;
  }

  get ended(): boolean {
    return this.finishing || this.localEnded;
  }

  get bufferedBytes(): number {
    return this.queuedBytes;
  }

  get isBacklogged(): boolean {
    return this.#backlog.holdsBack(this);
  }

  get #backlog(): Backlog {
    return this.#call.method?.kind === "unary" ? this.shared.answers : this.shared.streams;
  }

  afterBacklog(resume: () => void): void {
    if (!this.ended) this.#wait(this.#backlog, resume);
  }

  abort(): void {
    if (!this.ended) this.evict(errorCode.enhanceYourCalm);
  }

  /** Clients see Internal, after which they resume a watch. */
  evict(code: ErrorCode = errorCode.internalError): void {
    const { ended } = this;
    this.#countEnd(Code.ResourceExhausted);
    this.reset(code);
    if (ended) this.#countUnread();
    else this.onAborted("reset");
  }

  get keepsRequest(): boolean {
    return this.#kept !== undefined;
  }

  keptRequest(): Uint8Array {
    return this.#kept!.bytes.subarray(this.#keptAt, this.#keptAt + this.#requestBytes);
  }

  get isDone(): boolean {
    return this.#wantsNoMore || this.ended;
  }

  get wantsMessages(): boolean {
    return !this.#isPaused && !this.isDone;
  }

  reply(message: Uint8Array): void {
    if (this.ended) return;
    this.#finish();
    this.#countSent(message.length);
    this.#reportIfSlow(message.length, { head: message, tail: message });
    this.#countEnd(Code.OK);
    const { replyHead } = this.#call;
    if (replyHead instanceof FieldList) {
      this.respond(replyHead, prefix, message, okTrailers);
    } else {
      if (!this.headSent) this.sendHead(replyHead, false);
      this.sendBody(prefix, message, false);
      this.sendTrailers(okTrailers);
    }
    this.#countUnread();
  }

  send(message: Uint8Array): boolean {
    if (this.ended) return true;
    this.#countSent(message.length);
    if (!this.headSent) this.sendHead(this.#call.replyHead, false);
    this.sendBody(prefix, message, false);
    return this.#isBelowMark();
  }

  sendPart(part: Uint8Array, total?: number): boolean {
    if (this.ended) return true;
    if (total !== undefined) {
      this.#countSent(total);
      this.#endPending();
      this.#parts = new AnswerEnds(part, total);
      if (!this.headSent) this.sendHead(this.#call.replyHead, false);
    }
    this.#parts?.add(part);
    this.sendBody(total === undefined ? emptyBytes : prefix, part, false);
    return this.#isBelowMark();
  }

  end(status: Status): void {
    if (this.ended) return;
    this.#finish();
    this.#reportIfSlow(this.#parts?.total ?? -1, this.#parts);
    this.#countEnd(status.code);
    if (this.headSent) {
      this.sendTrailers(trailersOf(status));
    } else if (status.code === Code.OK) {
      this.sendHead(this.#call.replyHead, false);
      this.sendTrailers(okTrailers);
    } else {
      this.sendHead(trailersOnly(200, this.#call.contentType, status), true);
    }
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    this.#reader?.drain();
    this.#account();
    if (this.#bodyEnded && this.wantsMessages) this.#onBodyEnd();
  }

  onOpen(isEnd: boolean): void {
    const { refusal, method, encoding } = this.#call;
    if (refusal !== undefined) {
      this.#wantsNoMore = true;
      this.sendHead(trailersOnly(refusal.httpStatus, this.#call.contentType, refusal), true);
      return;
    }
    if (encoding !== "" && (encoding !== "gzip" || this.#host.gunzip === undefined)) {
      const what = `grpc: Decompressor is not installed for grpc-encoding ${quoted(encoding)}`;
      return this.end({ code: Code.Unimplemented, message: what });
    }
    if (this.deadlineMs !== undefined) this.#host.deadlines.add(this);
    this.#host.counts.callsStarted++;
    const { counts } = this.#call;
    this.#isStarted = true;
    if (counts !== undefined) counts.started++;
    if (method!.kind === "unary") this.awaitsBody = true;
    else if (!this.#isRefused()) this.#guarded(() => void (this.#sink = method!.open(this)));
    if (isEnd) this.#onBodyEnd();
  }

  onBody(bytes: Uint8Array, start: number, end: number, isEnd: boolean): void {
    if (this.isDone) return;
    const length = end - start - prefixBytes;
    const isWhole = length >= 0 && this.#reader === undefined && lengthAt(bytes, start) === length;
    // Fast path: nearly every request is one complete message in one frame.
    if (isWhole && this.wantsMessages) {
      if (this.admits(length)) this.onMessage(bytes[start]!, bytes, start + prefixBytes, end);
    } else if (start < end) {
      this.#reader ??= new MessageReader(this);
      this.#reader.push(bytes, start, end);
      this.#account();
    }
    if (isEnd) this.#onBodyEnd();
  }

  admits(length: number): boolean {
    const max = this.#host.maxReceiveBytes;
    if (length <= max) return true;
    const message = `grpc: received message larger than max (${length} vs. ${max})`;
    this.end({ code: Code.ResourceExhausted, message });
    return false;
  }

  onMessage(flag: number, bytes: Uint8Array, start: number, end: number): void {
    const view = bytes.subarray(start, end);
    if (flag === 0) return this.#take(view);
    const plain = decompress(this.#host, flag, this.#call.encoding, view);
    if ("code" in plain) this.end(plain);
    else this.#take(plain);
  }

  onAborted(cause: "reset" | "connection"): void {
    this.#finish();
    this.#release();
    this.#countEnd(Code.Canceled);
    this.#host.counts.callsCancelled++;
    this.#countUnread();
    this.onCancel?.(cause);
  }

  onSent(): void {
    this.#countUnread();
    if (this.#wantsDrain && this.queuedBytes * 2 <= sendBufferBytesHigh && !this.ended) {
      this.#wantsDrain = false;
      this.onDrain?.();
    }
  }

  onDeadline(): void {
    if (this.ended) return;
    this.end({ code: Code.DeadlineExceeded, message: "context deadline exceeded" });
    this.#host.counts.callsCancelled++;
    this.onCancel?.("deadline");
  }

  /** Hands a unary request to its method. */
  #dispatch(message: Uint8Array): void {
    this.#parkedBytes = 0;
    if (this.ended || this.#isLate() || this.#isRefused()) return;
    const method = this.#call.method!;
    if (method.kind !== "unary") return;
    if (message.length > countedRequestBytes && this.#host.isShortLived(this.path)) {
      this.#pendingBytes = message.length;
      this.shared.requests.add(message.length);
    }
    if (this.#host.slowCalls !== undefined) this.#keep(message);
    try {
      method.handle(this, message);
    } catch (error) {
      this.#onFault(error);
    }
  }

  get shared(): ConnectionState {
    return this.connection.owner as ConnectionState;
  }

  /** Checks a short deadline directly, because it may expire before the wheel's next slot. */
  #isLate(): boolean {
    const { timeoutMs = Infinity } = this.#call;
    if (timeoutMs > shortTimeoutMs || this.#host.nowMs() < this.deadlineMs!) return false;
    this.onDeadline();
    return true;
  }

  #isRefused(): boolean {
    const refused = this.#host.intercept?.(this);
    if (refused !== undefined) this.end(refused);
    return refused !== undefined;
  }

  #countEnd(code: number): void {
    const { counts } = this.#call;
    if (counts === undefined || !this.#isStarted) return;
    this.#isStarted = false;
    counts.end(code);
    counts.seconds?.observe((this.#host.nowMs() - this.openedMs) / 1000);
  }

  #countSent(length: number): void {
    this.#host.counts.messageBytesSent += length;
    if (this.usage !== undefined) this.usage.sentBytes += length;
    const { counts } = this.#call;
    if (counts !== undefined) counts.sent++;
    writeLength(prefix, length);
  }

  #keep(message: Uint8Array): void {
    this.#kept = this.#host.kept.keep(message);
    if (this.#kept !== undefined) this.#keptAt = this.#kept.used - message.length;
  }

  #release(): void {
    if (this.#kept !== undefined) this.#host.kept.release(this.#kept);
    this.#kept = undefined;
  }

  #reportIfSlow(responseBytes: number, response?: CallStats["response"]): void {
    const { slowCalls } = this.#host;
    const requestBytes = this.#requestBytes;
    if (slowCalls === undefined || requestBytes < 0) return;
    const tookMs = this.#host.nowMs() - this.openedMs;
    if (tookMs >= slowCalls.thresholdMs) {
      const request = this.#kept && this.keptRequest();
      const stats = { tookMs, requestBytes, responseBytes, request, response };
      reportSlowCall(slowCalls, this, stats);
    }
    this.#release();
  }

  /** Once false, it stays false until `onDrain`, even if the buffer falls below the high-water mark. */
  #isBelowMark(): boolean {
    this.#countUnread();
    if (this.queuedBytes === 0) return !this.#wantsDrain;
    const { pool } = this.#backlog;
    const isScarce = pool === this.shared.streams.pool && pool.isScarce;
    if (isScarce || this.queuedBytes > sendBufferBytesHigh) this.#wantsDrain = true;
    return !this.#wantsDrain;
  }

  #countUnread(): void {
    if (this.queuedBytes === this.#unreadBytes) return;
    this.#backlog.countUnread(this, this.#unreadBytes, this.queuedBytes);
    this.#unreadBytes = this.queuedBytes;
  }

  #endPending(): void {
    if (this.#pendingBytes > 0) this.shared.requests.add(-this.#pendingBytes);
    this.#pendingBytes = 0;
  }

  #wait(backlog: Backlog, resume: () => void): void {
    this.#waitsFor = backlog;
    backlog.wait(this, () => this.#guarded(resume));
  }

  /** Stops reading the request, and releases what it holds. */
  #finish(): void {
    this.#wantsNoMore = true;
    this.awaitsBody = false;
    this.#reader = undefined;
    this.#onlyRequest = undefined;
    this.#waitsFor?.cancel(this);
    this.#endPending();
    if (this.wheelSlot >= 0) this.#host.deadlines.remove(this);
  }

  /** Tells the windows what this call holds and what it still needs. */
  #account(): void {
    if (this.localEnded) return;
    const { windows } = this.connection;
    const holds = (this.#reader?.held ?? 0) + this.#parkedBytes;
    if (holds > this.retained) windows.hold(this, holds - this.retained);
    else if (holds < this.retained) windows.release(this, this.retained - holds);
    const missing = this.isDone || this.remoteEnded ? 0 : (this.#reader?.missing ?? 0);
    windows.expect(this, missing);
    if (!this.isDone) this.awaitsBody = missing > 0 || this.#call.method!.kind === "unary";
    windows.refill(this);
  }

  #take(message: Uint8Array): void {
    this.#host.counts.messageBytesReceived += message.length;
    const { counts } = this.#call;
    if (counts !== undefined) counts.received++;
    const method = this.#call.method!;
    if (method.kind === "unary") return this.#takeUnary(message);
    if (method.requests !== "one") return this.#deliver(message);
    if (this.#onlyRequest === undefined) {
      this.#onlyRequest = ownBytes(message);
      return;
    }
    this.#violation("received multiple request messages for non-client-streaming RPC");
  }

  #takeUnary(message: Uint8Array): void {
    this.#wantsNoMore = true;
    this.awaitsBody = false;
    this.#requestBytes = message.length;
    const { answers, requests } = this.shared;
    const isCounted = message.length > countedRequestBytes && message.length <= grantedRequestBytes;
    const backlog = answers.mustWait ? answers : isCounted && requests.mustWait && requests;
    if (backlog === false) return this.#dispatch(message);
    const own = ownBytes(message);
    this.#parkedBytes = own.length;
    this.#wait(backlog, () => this.#dispatch(own));
    this.#account();
  }

  #deliver(message: Uint8Array): void {
    this.#guarded(() => this.#sink!.message(message));
  }

  #onBodyEnd(): void {
    this.#bodyEnded = true;
    if (this.isDone || this.#isPaused) return;
    const isCut = this.#reader?.endsInMessage === true;
    const method = this.#call.method!;
    if (method.kind === "unary") {
      // grpc-go's text for a request that never came, or came in part.
      this.end({ code: Code.Unknown, message: isCut ? "unexpected EOF" : "EOF" });
    } else if (isCut) {
      this.end({ code: Code.Internal, message: "unexpected EOF" });
    } else if (method.requests === "one" && this.#onlyRequest === undefined) {
      this.#violation("received no request message from non-client-streaming RPC");
    } else {
      if (this.#onlyRequest !== undefined) this.#deliver(this.#onlyRequest);
      this.#wantsNoMore = true;
      if (!this.ended) this.#guarded(() => this.#sink!.halfClose());
    }
  }

  #violation(what: string): void {
    this.end({ code: Code.Internal, message: `cardinality violation: ${what}` });
  }

  #guarded(act: () => void): void {
    try {
      act();
    } catch (error) {
      this.#onFault(error);
    }
  }

  /** Fails the call whose handler threw. Only a failed assertion ends the process. */
  #onFault(error: unknown): void {
    if (error instanceof InvariantError) throw error;
    this.#host.onFault(this, error);
    this.end({ code: Code.Internal, message: "internal error" });
  }
}
