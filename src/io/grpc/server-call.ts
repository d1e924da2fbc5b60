// The response side of a gRPC call on an HTTP/2 stream. It dispatches the request, sends the
// responses and ends the call.
import { concatBytes, emptyBytes, ownBytes, prefixBytes, writeUint32BE } from "../../base/index.ts";
import { Code } from "../../core/errors/index.ts";
import { stalledText } from "../byte-account/index.ts";
import { errorCode, FieldList } from "../http2/index.ts";
import { abandonedStatus, EndListeners, okStatus } from "./call-end.ts";
import type { CallHost, CallStats, ConnectionState } from "./call-host.ts";
import type { Deadlined } from "./deadline-wheel.ts";
import { IncomingCall } from "./incoming-call.ts";
import type { Piece } from "./kept-requests.ts";
import { type Metadata, quoted } from "./metadata.ts";
import type { CallUsage, CancelReason, EndListener, Peer, ServerCall } from "./method.ts";
import { okTrailers, type Status, trailersOf, trailersOnly } from "./status.ts";

/** `send` returns false above this many unread bytes, which is grpc-go's write quota. */
export const sendBufferBytesHigh = 64 * 1024;

/** A shorter message takes about as much memory as its call, and is not charged. */
const shortMessageBytes = 2048;

/** A call with a shorter timeout checks the clock once more before its handler runs. */
const shortTimeoutMs = 20;

// The prefix of the message being sent; copied before the call that uses it returns.
const prefix = new Uint8Array(prefixBytes);
/** The largest response, as in etcd. The length prefix could not express twice as much. */
const sendBytesMax = 2 ** 31 - 1;

export class GrpcCall extends IncomingCall implements ServerCall, Deadlined {
  readonly path: string = this.head.path;
  readonly deadlineMs: number | undefined =
    this.call.timeoutMs === undefined ? undefined : this.openedMs + this.call.timeoutMs;
  onDrain: (() => void) | undefined = undefined;
  context: unknown = undefined;
  usage: CallUsage | undefined = undefined;
  wheelNext: Deadlined | undefined = undefined;
  wheelPrevious: Deadlined | undefined = undefined;
  wheelSlot = -1;
  /** Whether the metrics have counted the call as started, but not yet as ended. */
  #isStarted = false;
  readonly #endListeners = new EndListeners();
  #wantsDrain = false;
  /** The bytes of the current message that `sendPart` has not received yet. */
  #missingBytes = 0;
  #record: CallRecord | undefined = undefined;

  get metadata(): Metadata {
    return this.call.metadata;
  }

  get peer(): Peer {
    return (this.connection.owner as ConnectionState).peer;
  }

  get bufferedBytes(): number {
    return this.queuedBytes;
  }

  get isInMessage(): boolean {
    return this.#missingBytes > 0;
  }

  onEnd(listener: EndListener): void {
    this.#endListeners.add(listener);
  }

  reply(message: Uint8Array): void {
    if (this.ended) return;
    this.#countSent(message.length, message.length);
    this.#finish(Code.OK, message);
    const { replyHead } = this.call;
    if (replyHead instanceof FieldList) this.respond(replyHead, prefix, message, okTrailers);
    else {
      if (!this.headSent) this.sendHead(replyHead, false);
      this.sendBody(prefix, message, false);
      this.sendTrailers(okTrailers);
    }
    this.#endListeners.notify(okStatus);
  }

  send(message: Uint8Array): boolean {
    if (this.ended) return true;
    this.#countSent(message.length, message.length);
    if (!this.headSent) this.sendHead(this.call.replyHead, false);
    this.sendBody(prefix, message, false);
    return this.#isBelow(sendBufferBytesHigh);
  }

  sendPart(part: Uint8Array, total?: number): boolean {
    if (total !== undefined && total > sendBytesMax) {
      const message = `trying to send message larger than max (${total} vs. ${sendBytesMax})`;
      this.end({ code: Code.ResourceExhausted, message });
    }
    if (this.ended) return true;
    this.#missingBytes = (total ?? this.#missingBytes) - part.length;
    this.#countSent(part.length, total);
    this.#record?.addPart(part, total);
    if (!this.headSent) this.sendHead(this.call.replyHead, false);
    this.sendBody(total === undefined ? emptyBytes : prefix, part, false);
    return this.#isBelow(0);
  }

  end(status: Status): void {
    this.#end(status, undefined);
  }

  #end(status: Status, cancelled: CancelReason | undefined): void {
    if (this.ended) return;
    this.#finish(status.code);
    if (this.isInMessage && status.code === Code.DeadlineExceeded) {
      // This is how grpc-go's server ends a call that misses its deadline. Its client would report
      // a status in the middle of a message as "unexpected EOF".
      this.reset(errorCode.cancel);
    } else if (this.headSent) {
      this.sendTrailers(trailersOf(status));
    } else if (status.code === Code.OK) {
      this.sendHead(this.call.replyHead, false);
      this.sendTrailers(okTrailers);
    } else {
      this.sendHead(trailersOnly(200, this.call.contentType, status), true);
    }
    this.#endListeners.notify(status, cancelled);
  }

  refuse(): void {
    if (this.ended) return;
    this.#finish(Code.Unavailable);
    this.reset(errorCode.refusedStream);
    this.#endListeners.notify({ code: Code.Unavailable, message: "refused" });
  }

  /**
   * Ends a stalled call to free its memory. An upload gets an error status. So does a watch, with
   * the code Internal, after which clients resume it. Any other response is reset, because grpc-go
   * would report a status in the middle of a message only as "unexpected EOF".
   */
  override evict(): void {
    const method = this.call.method!;
    const isResumable = method.kind === "stream" && method.requests !== "one";
    if (this.ended || (this.headSent && !isResumable)) {
      this.#countEnd(Code.ResourceExhausted);
      return super.evict();
    }
    this.connection.sender.forget(this);
    this.fail({ code: isResumable ? Code.Internal : Code.ResourceExhausted, message: stalledText });
  }

  onOpen(isEnd: boolean): void {
    const { refusal, method, encoding, counts } = this.call;
    if (refusal !== undefined) {
      return this.sendHead(trailersOnly(refusal.httpStatus, this.call.contentType, refusal), true);
    }
    if (encoding !== "" && (encoding !== "gzip" || this.host.gunzip === undefined)) {
      const what = `grpc: Decompressor is not installed for grpc-encoding ${quoted(encoding)}`;
      return this.end({ code: Code.Unimplemented, message: what });
    }
    if (this.deadlineMs !== undefined) this.host.deadlines.add(this);
    this.host.counts.callsStarted++;
    this.#isStarted = true;
    if (counts !== undefined) counts.started++;
    if (method!.kind === "stream" && !this.#isRefused()) {
      this.guarded(() => void (this.sink = method!.open(this)));
    }
    if (isEnd) this.onBodyEnd();
  }

  /**
   * Dispatches a unary request, or delays it. The size of a response is not known before its
   * handler runs. So while the byte account is full, a request waits unless its client's window has
   * room for at least a short response.
   */
  onRequest(message: Uint8Array): void {
    if (!this.connection.account.isFull || this.room >= shortMessageBytes) {
      return this.#dispatch(message);
    }
    const own = ownBytes(message);
    this.holdRequest(own.length);
    this.holder.wait(0, () => this.#dispatch(own));
  }

  onAborted(cause: "reset" | "connection"): void {
    this.#record?.release();
    this.#record = undefined;
    this.#finish(Code.Canceled);
    this.#endListeners.notify(abandonedStatus(cause), cause);
  }

  onSent(): void {
    if (!this.#wantsDrain || this.queuedBytes > 0 || this.ended) return;
    this.#wantsDrain = false;
    this.onDrain?.();
  }

  fail(status: Status, reason: CancelReason = "reset"): void {
    this.#end(status, reason);
  }

  onDeadline(): void {
    this.fail({ code: Code.DeadlineExceeded, message: "context deadline exceeded" }, "deadline");
  }

  onFault(error: unknown): void {
    this.host.onFault(this, error);
    this.fail({ code: Code.Internal, message: "internal error" });
  }

  /** Hands a unary request to its method. */
  #dispatch(message: Uint8Array): void {
    if (this.ended || this.#isLate() || this.#isRefused()) return;
    const { host, call } = this;
    const method = call.method!;
    if (method.kind !== "unary") return;
    const isShortLived = (call.isShortLived ??= host.isShortLived(this.path));
    if (isShortLived && message.length > shortMessageBytes) this.holdRequest(message.length);
    if (host.slowCalls !== undefined) this.#record = new CallRecord(host, message, isShortLived);
    this.guarded(() => method.handle(this, message));
  }

  /** Checks a short deadline directly, because it may expire before the wheel's next slot. */
  #isLate(): boolean {
    const { timeoutMs = Infinity } = this.call;
    if (timeoutMs > shortTimeoutMs || this.host.nowMs() < this.deadlineMs!) return false;
    this.onDeadline();
    return true;
  }

  #isRefused(): boolean {
    const refused = this.host.intercept?.(this);
    if (refused !== undefined) this.end(refused);
    return refused !== undefined;
  }

  /** Stops reading the request, and records how the call has ended. */
  #finish(code: number, message?: Uint8Array): void {
    this.stopReading();
    if (this.wheelSlot >= 0) this.host.deadlines.remove(this);
    this.#record?.report(this, this.host.nowMs() - this.openedMs, message);
    this.#countEnd(code);
  }

  #countEnd(code: number): void {
    const { counts } = this.call;
    if (counts === undefined || !this.#isStarted) return;
    this.#isStarted = false;
    counts.end(code);
    counts.seconds?.observe((this.host.nowMs() - this.openedMs) / 1000);
  }

  /** Counts bytes that are sent now. With a `total` they begin a message, whose prefix is prepared. */
  #countSent(bytes: number, total: number | undefined): void {
    this.host.counts.messageBytesSent += bytes;
    if (this.usage !== undefined) this.usage.sentBytes += bytes;
    if (total === undefined) return;
    const { counts } = this.call;
    if (counts !== undefined) counts.sent++;
    writeUint32BE(total, prefix, 1);
  }

  /**
   * Returns whether the queue is within `bytesMax`. Once it has returned false, it keeps returning
   * false until `onDrain`.
   */
  #isBelow(bytesMax: number): boolean {
    if (this.queuedBytes > bytesMax) this.#wantsDrain = true;
    return !this.#wantsDrain;
  }
}

/** The log reads only this much of a response's beginning and end. */
const endBytes = 64;

/** What the log of slow calls needs to know of a unary call, from its request to its response. */
class CallRecord {
  readonly #host: CallHost;
  readonly #requestBytes: number;
  /** The request is in this shared buffer, or else in `#request`, or it was too long to keep. */
  #piece: Piece | undefined;
  readonly #at: number;
  #request: Uint8Array | undefined = undefined;
  #parts: { total: number; head: Uint8Array; tail: Uint8Array } | undefined = undefined;

  /** A call that may wait for days must not be `isKept`, because it would hold a whole shared buffer. */
  constructor(host: CallHost, request: Uint8Array, isKept: boolean) {
    this.#host = host;
    this.#requestBytes = request.length;
    this.#piece = isKept ? host.kept.keep(request) : undefined;
    this.#at = (this.#piece?.used ?? 0) - request.length;
  }

  /** Notes a part of the response. The first comes with the `total`. */
  addPart(part: Uint8Array, total: number | undefined): void {
    if (total !== undefined) {
      this.#parts = { total, head: emptyBytes, tail: emptyBytes };
      // Copy the request out of the shared buffer, because a slow client could keep that buffer in
      // use indefinitely.
      const request = this.#keptRequest();
      this.#request = request && ownBytes(request);
      this.release();
    }
    const parts = this.#parts!;
    if (parts.head.length < endBytes) {
      parts.head = concatBytes([parts.head, part.subarray(0, endBytes)]);
    }
    parts.tail = concatBytes([parts.tail.subarray(-endBytes), part.subarray(-endBytes)]);
  }

  /**
   * Logs the call if it was slow. Without a `message`, the response came in parts, or was an error.
   */
  report(call: ServerCall, tookMs: number, message?: Uint8Array): void {
    const slowCalls = this.#host.slowCalls!;
    if (tookMs >= slowCalls.thresholdMs) {
      const stats: CallStats = {
        tookMs,
        requestBytes: this.#requestBytes,
        responseBytes: message?.length ?? this.#parts?.total ?? -1,
        request: this.#keptRequest(),
        response: message === undefined ? this.#parts : { head: message, tail: message },
      };
      try {
        slowCalls.report(call, stats);
      } catch {
        // Nothing above would catch an exception, so it would crash the member.
      }
    }
    this.release();
  }

  release(): void {
    if (this.#piece !== undefined) this.#host.kept.release(this.#piece);
    this.#piece = undefined;
  }

  #keptRequest(): Uint8Array | undefined {
    return this.#piece?.bytes.subarray(this.#at, this.#at + this.#requestBytes) ?? this.#request;
  }
}
