import type { Holder, HolderOwner } from "../byte-account/index.ts";
import type { Http2Connection } from "./connection.ts";
import { type ErrorCode, errorCode } from "./error-code.ts";
import type { FieldList } from "./field-list.ts";
import type { FieldToSend } from "./hpack/encoder.ts";
import type { RequestHead } from "./request-head.ts";
import type { SendBlock } from "./send-block.ts";
import {
  isLocalClosed,
  isRemoteClosed,
  stateAfter,
  type StreamEvent,
  streamState,
} from "./stream-state.ts";

/**
 * One request and its response. Subclasses receive through the `on…` methods and send through the
 * others. After the stream has ended, sending does nothing.
 */
export abstract class Http2Stream implements HolderOwner {
  readonly connection: Http2Connection;
  readonly id: number;
  readonly head: RequestHead;
  readonly openedMs: number;
  state: number;

  // The Sender maintains the fields for sending.
  sendWindow: number;
  headSent = false;
  firstBlock: SendBlock | undefined = undefined;
  lastBlock: SendBlock | undefined = undefined;
  /** Payload bytes that wait for a window or for the socket. */
  queuedBytes = 0;
  /** Payload bytes that have left that queue. */
  sentBytes = 0;
  /** What ends the stream once the queue is empty. */
  queuedTrailers: FieldList | readonly FieldToSend[] | undefined = undefined;
  /** Nothing more will be queued. */
  finishing = false;
  isReady = false;

  // ReceiveWindows maintains the fields for receiving.
  receiveWindow: number;
  /** Received bytes that the layer above has buffered. */
  retained = 0;
  /** The missing bytes of the incoming message. */
  needs = 0;
  /** Body bytes so far, for content-length. */
  bodyBytes = 0;
  /** Created lazily, because most streams never hold memory. */
  #holder: Holder | undefined = undefined;

  constructor(connection: Http2Connection, id: number, head: RequestHead, isEnd: boolean) {
    this.connection = connection;
    this.id = id;
    this.head = head;
    this.openedMs = connection.nowMs;
    this.sendWindow = connection.sender.initialWindow;
    this.receiveWindow = connection.windows.initialStreamWindow;
    this.state = isEnd ? streamState.halfClosedRemote : streamState.open;
  }

  /** Called once the stream is in its connection's table. A response may be sent from then on. */
  abstract onOpen(isEnd: boolean): void;
  /** Body bytes[start, end), borrowed until the call returns. `isEnd`: the last ones. */
  abstract onBody(bytes: Uint8Array, start: number, end: number, isEnd: boolean): void;
  /** Called if the stream is reset, or the connection lost, before the response is complete. */
  abstract onAborted(cause: "reset" | "connection", code: ErrorCode): void;
  /** Called when queued bytes have been sent. `queuedBytes` has the remainder. */
  abstract onSent(): void;

  /** Our side is closed: nothing more can be sent. */
  get localEnded(): boolean {
    return isLocalClosed(this.state);
  }

  get remoteEnded(): boolean {
    return isRemoteClosed(this.state);
  }

  /** Its part of the byte account. It is closed with the stream. */
  get holder(): Holder {
    this.#holder ??= this.connection.account.open(this);
    if (this.state === streamState.closed) this.#holder.close();
    return this.#holder;
  }

  /** The payload bytes that may be sent now, without waiting long in memory. */
  get room(): number {
    return this.connection.sender.roomOf(this);
  }

  /**
   * A count that changes while the stream makes progress. A stream that is waiting only for its
   * connection counts the connection's progress. An upload counts the bytes of all uploads on its
   * connection, because the client chooses which goes first.
   */
  get progress(): number | undefined {
    const { bytesReceived, sender, windows } = this.connection;
    if (this.isReady) return bytesReceived + sender.sentBytes + this.connection.sendProgress;
    if (this.queuedBytes > 0) return this.sentBytes;
    return this.needs > 0 && this.receiveWindow > 0 ? windows.uploadedBytes : undefined;
  }

  /**
   * Resets a stalled stream to free its memory. The error code must not be CANCEL, because clientv3
   * would then repeat a request that may already have taken effect.
   */
  evict(): void {
    this.reset(errorCode.enhanceYourCalm);
    this.onAborted("reset", errorCode.enhanceYourCalm);
  }

  /** Called when the stream has left its connection's table. */
  closeHolder(): void {
    this.#holder?.close();
  }

  /** Sends the headers, one message and the trailers at once. The bytes are copied. */
  respond(head: FieldList, prefix: Uint8Array, payload: Uint8Array, trailers: FieldList): void {
    if (isLocalClosed(this.state) || this.finishing) return;
    this.connection.sender.respond(this, head, prefix, payload, trailers);
  }

  sendHead(fields: FieldList | readonly FieldToSend[], isEnd: boolean): void {
    if (isLocalClosed(this.state) || this.finishing) return;
    this.connection.sender.sendHead(this, fields, isEnd);
  }

  /** Copies `prefix` and `payload` into DATA frames; what does not fit a window waits. */
  sendBody(prefix: Uint8Array, payload: Uint8Array, isEnd: boolean): void {
    if (isLocalClosed(this.state) || this.finishing) return;
    this.connection.sender.sendBody(this, prefix, payload, isEnd);
  }

  /** Ends the stream after what is queued. */
  sendTrailers(fields: FieldList | readonly FieldToSend[]): void {
    if (isLocalClosed(this.state) || this.finishing) return;
    this.connection.sender.sendTrailers(this, fields);
  }

  /** Drops everything queued and resets the stream; no callback follows. */
  reset(code: ErrorCode): void {
    if (this.state === streamState.closed) return;
    this.connection.resetStream(this, code);
  }

  moveTo(event: StreamEvent): void {
    this.state = stateAfter(this.state, event);
  }
}
