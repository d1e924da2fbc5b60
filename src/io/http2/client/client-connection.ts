// The client's side of a connection (RFC 9113): what each received frame means, and which streams are
// open. Its owner supplies time and the socket.
import { ownBytes, readUint32BE } from "../../../base/index.ts";
import { ConnectionError, errorCode } from "../error-code.ts";
import { FrameReader, type FrameSink } from "../frame-reader.ts";
import { frameFlag, frameType, readUint31 } from "../frame.ts";
import { HeaderReader, type HeaderSection } from "../header-reader.ts";
import { estimatePing, LinkEstimate, linkWindowBytesMax, refillShare } from "../link-estimate.ts";
import type { Outgoing } from "../output-buffer.ts";
import { readSettings } from "../settings.ts";
import type { ClientStream } from "./client-stream.ts";
import { type RequestFields, RequestSender } from "./request-sender.ts";

/** A stream's receive window, unless the link needs a wider one. */
const streamWindowBytes = 1 << 20;
const connectionWindowBytes = 2 * linkWindowBytesMax;
const headerListBytesMax = 64 * 1024;
/** Stream ids are never reused, so the connection is retired after this one. */
const lastId = 0x7fff_ffff;

const { protocolError, frameSizeError, flowControlError } = errorCode;

export interface ClientConnectionEvents {
  /** Called when `take` has bytes to return. */
  wake(): void;
  /** Called when the server's SETTINGS have arrived. */
  onOpen(): void;
  /** No further stream can be opened; `reason` is the server's. Called once. */
  onLeave(reason: string): void;
}

export interface ClientConnectionOptions {
  /** Times round trips. Without it, windows do not follow the link. */
  readonly nowMs?: () => number;
  /** The window with which a stream starts. */
  readonly firstWindowBytes?: number | undefined;
}

type LastField = readonly [name: string, value: string];

interface Opening {
  readonly stream: ClientStream;
  readonly fields: RequestFields;
  readonly last: LastField | undefined;
}

export class ClientConnection implements FrameSink {
  readonly #events: ClientConnectionEvents;
  readonly #sender = new RequestSender();
  readonly #frames = new FrameReader(this, "server");
  readonly #headers = new HeaderReader(headerListBytesMax);
  readonly #streams = new Map<number, ClientStream>();
  readonly #link = new LinkEstimate();
  readonly #nowMs: () => number;
  readonly #firstWindowBytes: number;
  /** When our SETTINGS were written. */
  #greetedMs: number | undefined;
  /** Streams that wait for the server's concurrency limit. */
  #opening: Opening[] = [];
  #streamsMax = Infinity;
  #nextId = 1;
  /** Streams with a lower id have been written to the socket, at least in part. */
  #takenId = 1;
  #uncredited = 0;
  #isOpen = false;
  #isLeaving = false;
  #isClosed = false;

  constructor(events: ClientConnectionEvents, options: ClientConnectionOptions = {}) {
    this.#events = events;
    this.#nowMs = options.nowMs ?? (() => 0);
    this.#firstWindowBytes = options.firstWindowBytes ?? streamWindowBytes;
    this.#sender.sendPreface({ stream: this.#firstWindowBytes, connection: connectionWindowBytes });
  }

  get wantsFrames(): boolean {
    return !this.#isClosed;
  }

  get isUsable(): boolean {
    return !this.#isLeaving;
  }

  /** The number of unfinished streams. */
  get streams(): number {
    return this.#streams.size + this.#opening.length;
  }

  /** Sends the headers of a request. See RequestSender.headers for `last`. */
  open(stream: ClientStream, fields: RequestFields, last?: LastField): void {
    if (this.#streams.size >= this.#streamsMax || this.#opening.length > 0) {
      stream.early = [];
      this.#opening.push({ stream, fields, last });
      return;
    }
    this.#begin({ stream, fields, last });
  }

  /** Sends a part of the request's body. Returns false if the caller should wait for `onSent`. */
  send(stream: ClientStream, prefix: Uint8Array, payload: Uint8Array, isEnd: boolean): boolean {
    if (stream.isOver || stream.isSendEnded) return true;
    if (stream.early !== undefined) {
      stream.early.push({ prefix: ownBytes(prefix), payload: ownBytes(payload), isEnd });
      return false;
    }
    this.#sender.body(stream, prefix, payload, isEnd);
    this.#events.wake();
    return stream.blocks === undefined;
  }

  /** Cancels a stream. It gets no more callbacks. */
  cancel(stream: ClientStream): void {
    if (stream.isOver) return;
    this.#reset(stream, errorCode.cancel);
  }

  /** Pauses or resumes flow control for this response. */
  setPaused(stream: ClientStream, isPaused: boolean): void {
    stream.isPaused = isPaused;
    if (!isPaused && !stream.isOver && stream.id !== 0) this.#credit(stream);
  }

  ping(): void {
    this.#sender.ping();
    this.#events.wake();
  }

  /** Stops opening new streams. */
  leave(reason: string): void {
    if (this.#isLeaving) return;
    this.#isLeaving = true;
    const opening = this.#opening;
    this.#opening = [];
    this.#events.onLeave(reason);
    for (const { stream } of opening) {
      stream.isOver = true;
      stream.onReset(errorCode.refusedStream, true);
    }
  }

  /**
   * Parses the borrowed bytes[0, length). Returns false after a protocol error; the caller must then
   * close.
   */
  receive(bytes: Uint8Array, length: number): boolean {
    try {
      this.#frames.read(bytes, 0, length);
      return true;
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      this.close(`connection error: ${error.message}`);
      return false;
    }
  }

  /** Returns the bytes to write now, if any. `wake` announces more. */
  take(): Outgoing | undefined {
    const sender = this.#sender;
    sender.pump();
    if (sender.output.bytes === 0) return undefined;
    this.#greetedMs ??= this.#nowMs();
    this.#takenId = this.#nextId;
    if (sender.hasReady) this.#events.wake();
    return sender.output.take();
  }

  /** Fails all streams, because the socket has closed. */
  close(reason: string): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.leave(reason);
    const streams = [...this.#streams.values()];
    this.#streams.clear();
    for (const stream of streams) {
      stream.isOver = true;
      this.#sender.drop(stream);
      stream.onLost(reason, stream.id >= this.#takenId);
    }
  }

  onFrame(
    type: number,
    flags: number,
    streamId: number,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    this.#headers.checkNextFrame(type, streamId);
    if (!this.#isOpen && type !== frameType.settings) {
      throw new ConnectionError(protocolError, "the first frame is not SETTINGS");
    }
    switch (type) {
      case frameType.data:
        return this.#onData(flags, streamId, bytes, start, end);
      case frameType.headers:
        return this.#onSection(this.#headers.onHeaders(flags, streamId, bytes, start, end, 0));
      case frameType.continuation:
        if (this.#headers.continues === 0)
          throw new ConnectionError(protocolError, "CONTINUATION without HEADERS");
        return this.#onSection(this.#headers.onContinuation(flags, bytes, start, end));
      case frameType.rstStream:
        requireLength(end - start, 4);
        return this.#onReset(streamId, readUint32BE(bytes, start));
      case frameType.settings:
        return this.#onSettings(flags, bytes, start, end);
      case frameType.ping:
        requireLength(end - start, 8);
        if ((flags & frameFlag.ack) !== 0)
          return void this.#link.onPingAck(bytes, start, this.#nowMs());
        this.#sender.acknowledge(frameType.ping, bytes, start, end);
        return this.#events.wake();
      case frameType.goAway:
        if (end - start < 8) throw new ConnectionError(frameSizeError, "GOAWAY too short");
        return this.#onGoAway(bytes, start, end);
      case frameType.windowUpdate:
        requireLength(end - start, 4);
        return this.#onWindowUpdate(streamId, readUint31(bytes, start));
      case frameType.pushPromise:
        throw new ConnectionError(protocolError, "PUSH_PROMISE that was refused");
      default:
      // RFC 9113 §4.1: unknown types are ignored; priorities mean nothing to a client.
    }
  }

  #begin({ stream, fields, last }: Opening): void {
    stream.id = this.#nextId;
    stream.receiveWindow = this.#firstWindowBytes;
    stream.fullWindow = this.#firstWindowBytes;
    this.#nextId += 2;
    this.#streams.set(stream.id, stream);
    this.#sender.headers(stream, fields, last);
    if (this.#link.windowBytes > streamWindowBytes && !stream.isPaused) this.#credit(stream);
    if (this.#nextId > lastId) this.leave("every stream id has been used");
    const { early } = stream;
    stream.early = undefined;
    for (const { prefix, payload, isEnd } of early ?? []) {
      this.#sender.body(stream, prefix, payload, isEnd);
    }
    if (early !== undefined && early.length > 0 && stream.blocks === undefined) stream.onSent();
    this.#events.wake();
  }

  /** Opens the streams that waited for the concurrency limit. */
  #beginMore(): void {
    while (this.#opening.length > 0 && this.#streams.size < this.#streamsMax) {
      this.#begin(this.#opening.shift()!);
    }
  }

  #forget(stream: ClientStream): void {
    stream.isOver = true;
    if (stream.id === 0) this.#opening = this.#opening.filter((one) => one.stream !== stream);
    else this.#streams.delete(stream.id);
    if (stream.blocks !== undefined) this.#sender.drop(stream);
    if (this.#opening.length > 0) this.#beginMore();
    // The socket's owner may now want to close it.
    if (this.#streams.size === 0) this.#events.wake();
  }

  #reset(stream: ClientStream, code: number): void {
    // The reset goes first. A server at its limit would refuse the waiting stream that takes this one's place.
    if (stream.id !== 0 && !this.#isClosed) {
      this.#sender.control(frameType.rstStream, stream.id, code);
      this.#events.wake();
    }
    this.#forget(stream);
  }

  #onData(flags: number, id: number, bytes: Uint8Array, start: number, end: number): void {
    const length = end - start;
    this.#uncredited += length;
    this.#link.onData(length);
    if (this.#uncredited >= refillShare * connectionWindowBytes) {
      this.#sender.control(frameType.windowUpdate, 0, this.#uncredited);
      this.#uncredited = 0;
      this.#events.wake();
    }
    let from = start;
    let to = end;
    if ((flags & frameFlag.padded) !== 0) {
      if (length === 0)
        throw new ConnectionError(frameSizeError, "padded DATA without a pad length");
      to -= bytes[from++]!;
      if (from > to) throw new ConnectionError(protocolError, "DATA padding longer than the frame");
    }
    const stream = this.#streams.get(id);
    if (stream === undefined) return this.#checkKnown(id);
    stream.receiveWindow -= length;
    if (stream.receiveWindow < 0) {
      this.#reset(stream, flowControlError);
      return stream.onReset(flowControlError, false);
    }
    if (from < to) stream.onBody(bytes, from, to);
    if (stream.isOver) return;
    if ((flags & frameFlag.endStream) !== 0) return this.#ended(stream);
    if (stream.isPaused || stream.receiveWindow > (1 - refillShare) * stream.fullWindow) return;
    // A server penalizes frequent pings, but not a ping that follows data from that server.
    if (this.#link.begin(this.#nowMs())) this.#sender.ping(estimatePing);
    this.#credit(stream);
    this.#events.wake();
  }

  #credit(stream: ClientStream): void {
    stream.fullWindow = stream.limitWindow(Math.max(streamWindowBytes, this.#link.windowBytes));
    const increment = stream.fullWindow - stream.receiveWindow;
    if (increment <= 0) return;
    this.#sender.control(frameType.windowUpdate, stream.id, increment);
    stream.receiveWindow += increment;
    this.#events.wake();
  }

  #onSection(section: HeaderSection | undefined): void {
    if (section === undefined) return;
    // Every header block must be decoded, to keep the HPACK table in sync.
    const fields = this.#headers.fields(section);
    const stream = this.#streams.get(section.streamId);
    if (stream === undefined) return this.#checkKnown(section.streamId);
    stream.onFields(fields, section.isEnd);
    if (section.isEnd && !stream.isOver) this.#ended(stream);
  }

  #ended(stream: ClientStream): void {
    // RFC 9113 §8.1: once the response is complete, the rest of the request need not be sent.
    if (stream.isSendEnded && stream.blocks === undefined) this.#forget(stream);
    else this.#reset(stream, errorCode.noError);
    stream.onEnd();
  }

  /** Frames may still arrive for a stream that we cancelled, but not for one that was never opened. */
  #checkKnown(id: number): void {
    if (id === 0 || (id & 1) === 0 || id >= this.#nextId) {
      throw new ConnectionError(protocolError, `a frame on stream ${id}, which is idle`);
    }
  }

  #onReset(id: number, code: number): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) return this.#checkKnown(id);
    this.#forget(stream);
    stream.onReset(code, code === errorCode.refusedStream);
  }

  #onSettings(flags: number, bytes: Uint8Array, start: number, end: number): void {
    if ((flags & frameFlag.ack) !== 0)
      return this.#link.onRoundTrip(this.#nowMs() - (this.#greetedMs ?? 0));
    const settings = readSettings(bytes, start, end);
    this.#streamsMax = settings.concurrentStreamsMax ?? this.#streamsMax;
    this.#sender.change(settings, this.#streams.values());
    this.#sender.acknowledge(frameType.settings, bytes, start, start);
    this.#events.wake();
    if (!this.#isOpen) {
      this.#isOpen = true;
      this.#events.onOpen();
    }
    this.#beginMore();
  }

  #onWindowUpdate(id: number, increment: number): void {
    const stream = id === 0 ? undefined : this.#streams.get(id);
    if (id !== 0 && stream === undefined) return this.#checkKnown(id);
    if (!this.#sender.increaseWindow(stream, increment)) {
      throw new ConnectionError(flowControlError, "a window beyond 2^31-1");
    }
    this.#events.wake();
  }

  #onGoAway(bytes: Uint8Array, start: number, end: number): void {
    const last = readUint31(bytes, start);
    const debugText = Buffer.from(bytes.subarray(start + 8, end)).toString("latin1");
    this.leave(debugText);
    for (const stream of [...this.#streams.values()].filter(({ id }) => id > last)) {
      this.#forget(stream);
      stream.onReset(errorCode.refusedStream, true);
    }
  }
}

function requireLength(length: number, expected: number): void {
  if (length !== expected) throw new ConnectionError(frameSizeError, "a frame of a wrong length");
}
