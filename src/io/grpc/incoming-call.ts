// The request side of a gRPC call: it turns the body into messages, and hands them to the method.
import {
  InvariantError,
  MessageReader,
  type MessageSink,
  ownBytes,
  prefixBytes,
  readUint32BE,
} from "../../base/index.ts";
import { Code } from "../../core/errors/index.ts";
import {
  defaultWindowBytes,
  type Http2Connection,
  Http2Stream,
  type RequestHead,
} from "../http2/index.ts";
import { type CallHead, readCallHead } from "./call-head.ts";
import type { CallHost } from "./call-host.ts";
import type { RequestSink } from "./method.ts";
import type { Status } from "./status.ts";
import { decompress } from "./decompress.ts";

const overrun = {
  code: Code.ResourceExhausted,
  message: "quorate: too many concurrent uploads; try again later",
};

export abstract class IncomingCall extends Http2Stream implements MessageSink {
  readonly host: CallHost;
  readonly call: CallHead;
  /** Takes the messages of a streaming method, once that has accepted the call. */
  sink: RequestSink | undefined = undefined;
  #reader: MessageReader | undefined = undefined;
  /** The only request of a server-streaming call, until the client has closed its side. */
  #onlyRequest: Uint8Array | undefined = undefined;
  /** The length of a complete request that waits for its response. */
  #pendingBytes = 0;
  /** Set when no more of the request body is needed. */
  #wantsNoMore = false;
  #isPaused = false;
  #bodyEnded = false;

  constructor(
    host: CallHost,
    connection: Http2Connection,
    id: number,
    head: RequestHead,
    isEnd: boolean,
  ) {
    super(connection, id, head, isEnd);
    this.host = host;
    this.call = (head.memo ??= readCallHead(head, host.methods, host.methodCounts)) as CallHead;
  }

  /** Ends the call without involving its handler, which sees this as a cancellation. */
  abstract fail(status: Status): void;
  /** The request of a unary call, borrowed. */
  abstract onRequest(message: Uint8Array): void;
  /** Called when a handler has thrown an exception. */
  abstract onFault(error: unknown): void;

  get ended(): boolean {
    return this.finishing || this.localEnded;
  }

  get isDone(): boolean {
    return this.#wantsNoMore || this.ended;
  }

  get wantsMessages(): boolean {
    return !this.#isPaused && !this.isDone;
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    this.#reader?.drain();
    this.#charge();
    if (this.#bodyEnded && this.wantsMessages) this.onBodyEnd();
  }

  onBody(bytes: Uint8Array, start: number, end: number, isEnd: boolean): void {
    if (this.isDone) return;
    const length = end - start - prefixBytes;
    const isWhole =
      length >= 0 && this.#reader === undefined && readUint32BE(bytes, start + 1) === length;
    // Fast path: nearly every request is one complete message in one frame.
    if (isWhole && this.wantsMessages) {
      if (this.admits(length)) this.onMessage(bytes[start]!, bytes, start + prefixBytes, end);
    } else if (start < end) {
      const isFirst = this.#reader === undefined;
      const reader = (this.#reader ??= new MessageReader(this));
      reader.push(bytes, start, end);
      const isLong = reader.missing > Math.min(this.receiveWindow, defaultWindowBytes);
      if (isFirst && isLong && this.connection.account.isOverrun) this.fail(overrun);
      this.#charge();
    }
    if (isEnd) this.onBodyEnd();
  }

  admits(length: number): boolean {
    const max = this.host.maxReceiveBytes;
    if (length <= max) return true;
    const message = `grpc: received message larger than max (${length} vs. ${max})`;
    this.fail({ code: Code.ResourceExhausted, message });
    return false;
  }

  onMessage(flag: number, bytes: Uint8Array, start: number, end: number): void {
    const view = bytes.subarray(start, end);
    if (flag === 0) return this.#take(view);
    const plain = decompress(this.host, flag, this.call.encoding, view);
    if ("code" in plain) this.fail(plain);
    else this.#take(plain);
  }

  onBodyEnd(): void {
    this.#bodyEnded = true;
    if (this.isDone || this.#isPaused) return;
    const isCut = this.#reader?.endsInMessage === true;
    const method = this.call.method!;
    if (method.kind === "unary") {
      // grpc-go's texts for a request message that is missing or incomplete.
      this.fail({ code: Code.Unknown, message: isCut ? "unexpected EOF" : "EOF" });
    } else if (isCut) {
      this.fail({ code: Code.Internal, message: "unexpected EOF" });
    } else if (method.requests === "one" && this.#onlyRequest === undefined) {
      this.#violation("received no request message from non-client-streaming RPC");
    } else {
      if (this.#onlyRequest !== undefined) this.#deliver(this.#onlyRequest);
      this.#wantsNoMore = true;
      if (!this.ended) this.guarded(() => this.sink!.halfClose());
    }
  }

  /** Charges a complete request to the byte account, until `stopReading`. */
  holdRequest(bytes: number): void {
    this.#pendingBytes = bytes;
    this.#charge();
  }

  /** Releases all that the request holds. */
  stopReading(): void {
    this.#wantsNoMore = true;
    this.#reader = undefined;
    this.#onlyRequest = undefined;
    if (this.retained > 0) this.holdRequest(0);
  }

  /** Runs a handler. An exception fails only its call, unless it is a failed assertion. */
  guarded(act: () => void): void {
    try {
      act();
    } catch (error) {
      if (error instanceof InvariantError) throw error;
      this.onFault(error);
    }
  }

  /**
   * Tells flow control how many bytes this call holds, and how many its current message still
   * needs.
   */
  #charge(): void {
    if (this.localEnded) return;
    const { windows } = this.connection;
    const reader = this.isDone ? undefined : this.#reader;
    this.needs = this.remoteEnded ? 0 : (reader?.missing ?? 0);
    windows.retain(this, (reader?.held ?? this.#pendingBytes) + (this.#onlyRequest?.length ?? 0));
    windows.refill(this);
  }

  #take(message: Uint8Array): void {
    this.host.counts.messageBytesReceived += message.length;
    const { counts } = this.call;
    if (counts !== undefined) counts.received++;
    const method = this.call.method!;
    if (method.kind === "unary") {
      this.#wantsNoMore = true;
      return this.onRequest(message);
    }
    if (method.requests !== "one") return this.#deliver(message);
    if (this.#onlyRequest === undefined) {
      this.#onlyRequest = ownBytes(message);
      return;
    }
    this.#violation("received multiple request messages for non-client-streaming RPC");
  }

  #deliver(message: Uint8Array): void {
    this.guarded(() => this.sink!.message(message));
  }

  #violation(what: string): void {
    this.fail({ code: Code.Internal, message: `cardinality violation: ${what}` });
  }
}
