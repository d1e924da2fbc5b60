// One call on an HTTP/2 stream. It sends messages, and receives messages and a status.
import {
  emptyBytes,
  MessageReader,
  type MessageSink,
  prefixBytes,
  writeUint32BE,
} from "../../base/index.ts";
import { Code } from "../../core/errors/index.ts";
import {
  type ClientConnection,
  ClientStream,
  errorCode,
  type HeaderField,
} from "../http2/client/index.ts";
import { PartReader, type PartSink } from "./part-reader.ts";
import { type CallStatus, httpFault, statusOf } from "./status.ts";
import { nowMs } from "./timers.ts";

export interface CallRequest {
  /** `/package.Service/Method`. */
  readonly path: string;
  /** Lowers the connection's limit for the messages of this call. */
  readonly receiveBytesMax?: number | undefined;
  /** Names are in lower case. Reusing one object for many calls is fastest. */
  readonly metadata?: Readonly<Record<string, string | string[]>> | undefined;
  /** The timeout is also sent to the server. */
  readonly timeoutMs?: number | undefined;
  readonly pacer?: Pacer | undefined;
}

/** Limits the flow-control windows of calls, and thus how much the server may send ahead. */
export interface Pacer {
  /**
   * Returns the window to grant the call, given the size that its connection would need. A pacer
   * that grants less must later call `refill`.
   */
  windowFor(call: PacedCall, wantedBytes: number): number;
}

export interface PacedCall {
  /** The number of bytes that the server may still send. */
  readonly receiveWindow: number;
  /** The bytes of the current message that have arrived, and those that are still missing. */
  readonly heldBytes: number;
  readonly missingBytes: number;
  /** Makes the call consult the pacer again about its window. */
  refill(): void;
}

export interface CallEvents {
  /** The bytes are borrowed until the callback returns. */
  onMessage(bytes: Uint8Array): void;
  /**
   * If this is present, a message that spans frames comes here instead, as it arrives. Its first part comes
   * with `total`, the whole length. The bytes are borrowed.
   */
  readonly onPart?: ((part: Uint8Array, total: number | undefined) => void) | undefined;
  /** Called when more can be sent, after a `send` that returned false. */
  onDrain?(): void;
  /** The last event. It fires exactly once. */
  onEnd(status: CallStatus): void;
}

export interface ClientCall {
  /** The time since bytes of a response last arrived, if that is known. */
  readonly quietMs?: number;
  /** Copies and sends a message. Returns false if the caller should wait for `onDrain`. */
  send(message: Uint8Array): boolean;
  /** Sends the last or only request. */
  sendLast(message: Uint8Array): void;
  halfClose(): void;
  /** Ends the call at once; `onEnd` comes with Canceled. */
  cancel(): void;
  /** Stops delivering messages. Flow control then stops the server. */
  pause(): void;
  resume(): void;
}

/** Prefix of the message being sent; copied before the call that uses it returns. */
const prefix = new Uint8Array(prefixBytes);

function prefixFor(message: Uint8Array): Uint8Array {
  writeUint32BE(message.length, prefix, 1);
  return prefix;
}

export class StreamCall
  extends ClientStream
  implements ClientCall, MessageSink, PartSink, PacedCall
{
  deadlineMs = Infinity;
  pacer: Pacer | undefined = undefined;
  readonly #connection: ClientConnection;
  readonly #events: CallEvents;
  readonly #reader: MessageReader | PartReader;
  readonly #receiveBytesMax: number;
  #hasHead = false;
  #status: CallStatus | undefined;
  #hasEnded = false;
  #receivedMs = -Infinity;

  constructor(connection: ClientConnection, receiveBytesMax: number, events: CallEvents) {
    super();
    this.#connection = connection;
    this.#events = events;
    this.#reader = events.onPart === undefined ? new MessageReader(this) : new PartReader(this);
    this.#receiveBytesMax = receiveBytesMax;
  }

  get isDone(): boolean {
    return this.#hasEnded;
  }

  get quietMs(): number {
    return nowMs() - this.#receivedMs;
  }

  get wantsMessages(): boolean {
    return !this.#hasEnded;
  }

  get heldBytes(): number {
    return this.#reader instanceof MessageReader ? this.#reader.held : 0;
  }

  get missingBytes(): number {
    return this.#reader instanceof MessageReader ? this.#reader.missing : 0;
  }

  refill(): void {
    this.#connection.setPaused(this, this.isPaused);
  }

  override limitWindow(wantedBytes: number): number {
    return this.pacer?.windowFor(this, wantedBytes) ?? wantedBytes;
  }

  send(message: Uint8Array): boolean {
    return this.#connection.send(this, prefixFor(message), message, false);
  }

  sendLast(message: Uint8Array): void {
    this.#connection.send(this, prefixFor(message), message, true);
  }

  halfClose(): void {
    this.#connection.send(this, emptyBytes, emptyBytes, true);
  }

  cancel(): void {
    this.fail({ code: Code.Canceled, message: "context canceled" });
  }

  pause(): void {
    this.#connection.setPaused(this, true);
  }

  resume(): void {
    this.#connection.setPaused(this, false);
  }

  /** Ends the call with `status`. Does nothing if it has ended. */
  fail(status: CallStatus): void {
    this.#connection.cancel(this);
    this.#end(status);
  }

  override onFields(fields: readonly HeaderField[]): void {
    this.#status = statusOf(fields);
    const fault = this.#status === undefined && !this.#hasHead ? httpFault(fields) : undefined;
    this.#hasHead = true;
    if (fault !== undefined) this.fail(fault);
  }

  override onBody(bytes: Uint8Array, start: number, end: number): void {
    this.#receivedMs = nowMs();
    this.#reader.push(bytes, start, end);
  }

  admits(length: number): boolean {
    if (length <= this.#receiveBytesMax) return true;
    const message = `grpc: received message larger than max (${length} vs. ${this.#receiveBytesMax})`;
    this.fail({ code: Code.ResourceExhausted, message });
    return false;
  }

  onMessage(flag: number, bytes: Uint8Array, start: number, end: number): void {
    if (flag === 0) this.#events.onMessage(bytes.subarray(start, end));
    else this.fail(compressed);
  }

  onPart(flag: number, part: Uint8Array, total: number | undefined): void {
    if (flag === 0) this.#events.onPart!(part, total);
    else this.fail(compressed);
  }

  override onSent(): void {
    if (!this.#hasEnded) this.#events.onDrain?.();
  }

  override onEnd(): void {
    this.#end(this.#status ?? endWithoutStatus);
  }

  override onReset(code: number, wasNotSent: boolean): void {
    // grpc-go's server resets a call at its deadline. That reset may arrive before our own timer fires.
    if (code === errorCode.cancel && nowMs() >= this.deadlineMs) {
      return this.#end({ code: Code.DeadlineExceeded, message: "context deadline exceeded" });
    }
    const message = `stream terminated by RST_STREAM with error code: ${nameOf(code)}`;
    this.#end({ code: codeOfReset[code] ?? Code.Internal, message, wasNotSent });
  }

  override onLost(reason: string, wasNotSent: boolean): void {
    const message = `error reading from server: ${reason}`;
    this.#end({ code: Code.Unavailable, message, wasNotSent });
  }

  #end(status: CallStatus): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#events.onEnd(status);
  }
}

const compressed: CallStatus = {
  code: Code.Internal,
  message: "grpc: received a compressed message, but compression was not requested",
};

const endWithoutStatus: CallStatus = {
  code: Code.Internal,
  message: "server closed the stream without sending trailers",
};

/** The gRPC code for each HTTP/2 reset code (grpc-go's http_util.go). All others map to Internal. */
const codeOfReset: Readonly<Record<number, Code>> = {
  [errorCode.flowControlError]: Code.ResourceExhausted,
  [errorCode.refusedStream]: Code.Unavailable,
  [errorCode.cancel]: Code.Canceled,
  [errorCode.enhanceYourCalm]: Code.ResourceExhausted,
};

/** `REFUSED_STREAM`, as Go prints it. */
function nameOf(code: number): string {
  const name = Object.entries(errorCode).find(([, known]) => known === code)?.[0];
  if (name === undefined) return `unknown error code 0x${code.toString(16)}`;
  return name.replaceAll(/[A-Z]/g, (letter) => `_${letter}`).toUpperCase();
}
