// The server's side of one HTTP/2 connection (RFC 9113), without a socket. Bytes come in through `receive`
// and leave through `output`. It never blocks, never throws on a peer's input, and calls the layer above
// only through that layer's streams.
import type { ByteAccount } from "../byte-account/index.ts";
import { ConnectionError, type ErrorCode, errorCode } from "./error-code.ts";
import { defaultFloodLimits, FloodGuard, type FloodLimits } from "./flood-guard.ts";
import { setting } from "./frame.ts";
import { defaultKeepalive, type KeepalivePolicy, Pings } from "./pings.ts";
import { ReceiveWindows } from "./receive-windows.ts";
import { Receiver } from "./receiver.ts";
import type { RequestHead } from "./request-head.ts";
import { Sender } from "./sender.ts";
import type { Http2Stream } from "./stream.ts";
import { streamEvent, streamState } from "./stream-state.ts";
import { StreamTable } from "./stream-table.ts";

export interface ConnectionOptions {
  /** The limit on open streams. It is advertised, and further streams are refused. */
  readonly maxConcurrentStreams: number;
  /** SETTINGS_MAX_HEADER_LIST_SIZE, and the limit of a compressed header block. */
  readonly headerListBytesMax: number;
  /** Time limit for the client's SETTINGS, and for finishing a header block. */
  readonly handshakeTimeoutMs: number;
  /** Time limit for a silent client that does not read its socket. */
  readonly stallTimeoutMs: number;
  readonly keepalive: KeepalivePolicy;
  readonly flood: FloodLimits;
}

/** No known client opens more streams. Without a limit, a peer could use any amount of memory. */
export const concurrentStreamsMax = 65_536;
export const defaultConnectionOptions: ConnectionOptions = {
  maxConcurrentStreams: concurrentStreamsMax,
  headerListBytesMax: 64 * 1024,
  handshakeTimeoutMs: 10_000,
  stallTimeoutMs: 60_000,
  keepalive: defaultKeepalive,
  flood: defaultFloodLimits,
};

/** What a connection needs from its owner. */
export interface ConnectionHost {
  /** All connections of a server share these. */
  readonly account: ByteAccount;
  /**
   * The buffered bytes of all oversized header blocks. Their requests are refused, but the blocks
   * must still be decoded, to keep the HPACK tables in sync.
   */
  readonly longHeads: { bytes: number };
  /** Creates the stream for a new request. Its `onOpen` is called next. */
  openStream(
    connection: Http2Connection,
    id: number,
    head: RequestHead,
    isEnd: boolean,
  ): Http2Stream;
  /** There is output to take, now or after `sender.pump()`. */
  wake(connection: Http2Connection): void;
  /** A count that changes when the peer takes bytes from a full socket. */
  readonly sendProgress?: number;
}

/** RFC 9113 §6.8: a GOAWAY with the highest stream id still accepts the requests in flight. */
const everyStream = 0x7fff_ffff;
const drainPing = Uint8Array.of(1, 6, 1, 8, 0, 3, 3, 9);
const keepalivePing = new Uint8Array(8);
const drainPingTimeoutMs = 5_000;

type Draining = "no" | { readonly announcedMs: number } | { readonly lastStreamId: number };

export class Http2Connection {
  readonly options: ConnectionOptions;
  readonly account: ByteAccount;
  readonly sender: Sender;
  readonly windows: ReceiveWindows;
  readonly streams = new StreamTable();
  /** Milliseconds on the owner's clock, as of the last `receive` or `tick`. */
  nowMs: number;
  /** A slot for the layer above. */
  owner: unknown = undefined;
  bytesReceived = 0;
  /** When the peer last sent bytes, or read some from a blocked socket. */
  aliveMs: number;
  /** The error that ended the connection, if any. */
  failure: ConnectionError | undefined = undefined;
  readonly #host: ConnectionHost;
  readonly #pings: Pings;
  readonly #receiver: Receiver;
  readonly #openedMs: number;
  #isClosed = false;
  #draining: Draining = "no";
  #keepalivePingsOut = 0;

  constructor(host: ConnectionHost, options: ConnectionOptions, nowMs: number) {
    this.options = options;
    this.nowMs = nowMs;
    this.#openedMs = nowMs;
    this.aliveMs = nowMs;
    this.#host = host;
    this.account = host.account;
    this.#pings = new Pings(options.keepalive);
    const guard = new FloodGuard(options.flood);
    const events = {
      wake: () => host.wake(this),
      onLocalEnd: (stream: Http2Stream) => this.#onLocalEnd(stream),
    };
    this.sender = new Sender(events, this.#pings, guard);
    this.windows = new ReceiveWindows(this);
    this.#receiver = new Receiver(this, guard, this.#pings, host.longHeads);
    this.sender.writeSettings([
      [setting.maxConcurrentStreams, options.maxConcurrentStreams],
      [setting.maxHeaderListSize, options.headerListBytesMax],
    ]);
    this.windows.open();
  }

  get openStreams(): number {
    return this.streams.size;
  }

  get sendProgress(): number {
    return this.#host.sendProgress ?? 0;
  }

  get awaitsKeepaliveAck(): boolean {
    return this.#keepalivePingsOut > 0;
  }

  /** Nothing more will be received; what `output` holds should still be written. */
  get isFailed(): boolean {
    return this.#isClosed || this.failure !== undefined;
  }

  /** Whether the last stream has ended, and the peer knows that no other will be served. */
  get isDrained(): boolean {
    return this.streams.size === 0 && this.#draining !== "no" && "lastStreamId" in this.#draining;
  }

  /** Stops enforcing the keepalive policy. The flood guard still counts pings. */
  disablePingPolicy(): void {
    this.#pings.areFree = true;
  }

  /** Parses bytes[start, end) from the peer. They are borrowed until the call returns. */
  receive(bytes: Uint8Array, start: number, end: number, nowMs: number): void {
    if (this.isFailed) return;
    this.nowMs = nowMs;
    this.aliveMs = nowMs;
    this.bytesReceived += end - start;
    try {
      this.#receiver.read(bytes, start, end);
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      this.#fail(error);
    }
  }

  /** Checks the timeouts, about once a second. Returns false if the socket must be closed at once. */
  tick(nowMs: number): boolean {
    this.nowMs = nowMs;
    if (this.isFailed) return true;
    const isLate = (sinceMs: number): boolean => nowMs - sinceMs > this.options.handshakeTimeoutMs;
    const { headers, isOpen } = this.#receiver;
    if (!isOpen && isLate(this.#openedMs)) return false;
    if (headers.continues !== 0 && isLate(headers.openedMs)) {
      this.#fail(new ConnectionError(errorCode.enhanceYourCalm, "headers without an end"));
    } else {
      const action = this.#pings.afterSilence(nowMs, this.aliveMs);
      if (action === "close") return false;
      if (action === "ping") {
        this.sender.writePing(keepalivePing);
        this.#keepalivePingsOut++;
      }
      this.#drainTick(nowMs);
      this.windows.tick();
    }
    return true;
  }

  /**
   * Starts a graceful shutdown (RFC 9113 §6.8). The first GOAWAY still accepts requests in flight. When
   * the peer has seen it, a second one names the last stream to be served.
   */
  drain(): void {
    if (this.isDraining) return;
    this.#draining = { announcedMs: this.nowMs };
    this.sender.writeGoAway(everyStream, errorCode.noError, "graceful_stop");
    this.sender.writePing(drainPing);
  }

  get isDraining(): boolean {
    return this.isFailed || this.#draining !== "no";
  }

  /** Sends the second GOAWAY of a drain now, if the peer has not yet confirmed the first. */
  finishDrain(): void {
    if (!this.isFailed && this.#draining !== "no" && "announcedMs" in this.#draining)
      this.#drainNow();
  }

  /** Ends every stream, because the socket is closed or about to be. */
  close(): void {
    this.#isClosed = true;
    this.#receiver.headers.drop();
    this.#endAll();
  }

  // The methods below are internal to this module.

  wake(): void {
    this.#host.wake(this);
  }

  /** Says whether a new stream must be refused, and how. */
  refusalOf(streamId: number): "no" | "silently" | "busy" {
    const draining = this.#draining;
    if (draining !== "no" && "lastStreamId" in draining && streamId > draining.lastStreamId) {
      return "silently";
    }
    return this.streams.size >= this.options.maxConcurrentStreams ? "busy" : "no";
  }

  open(streamId: number, head: RequestHead, isEnd: boolean): void {
    const stream = this.#host.openStream(this, streamId, head, isEnd);
    this.streams.add(stream);
    stream.onOpen(isEnd);
  }

  /** Handles a PING ack. Returns whether we were waiting for it. */
  onPingAck(data: Uint8Array, start: number): boolean {
    if (this.windows.onPingAck(data, start)) return true;
    const isOf = (ping: Uint8Array): boolean => ping.every((byte, at) => data[start + at] === byte);
    if (this.#draining !== "no" && "announcedMs" in this.#draining && isOf(drainPing)) {
      this.#drainNow();
      return true;
    }
    if (this.#keepalivePingsOut === 0 || !isOf(keepalivePing)) return false;
    this.#keepalivePingsOut--;
    return true;
  }

  /** Resets a live stream from our side. */
  resetStream(stream: Http2Stream, code: ErrorCode): void {
    this.sender.writeReset(stream.id, code);
    this.remove(stream, true);
  }

  remove(stream: Http2Stream, byReset: boolean): void {
    stream.state = streamState.closed;
    this.streams.remove(stream, byReset);
    this.sender.forget(stream);
    this.windows.forget(stream);
    stream.closeHolder();
    if (this.#draining !== "no") this.wake();
  }

  #fail(failure: ConnectionError): void {
    this.failure = failure;
    this.sender.writeGoAway(this.#receiver.lastStreamId, failure.code, failure.message);
    this.#endAll();
  }

  #endAll(): void {
    for (const stream of this.streams.all()) {
      this.remove(stream, true);
      stream.onAborted("connection", errorCode.cancel);
    }
    this.windows.close();
  }

  #onLocalEnd(stream: Http2Stream): void {
    stream.moveTo(streamEvent.sendEnd);
    if (stream.state === streamState.closed) this.remove(stream, false);
    // Like grpc-go, tell the client to stop sending the request (RFC 9113 §8.1).
    else this.resetStream(stream, errorCode.noError);
  }

  #drainTick(nowMs: number): void {
    if (this.#draining === "no" || "lastStreamId" in this.#draining) return;
    if (nowMs - this.#draining.announcedMs >= drainPingTimeoutMs) this.#drainNow();
  }

  #drainNow(): void {
    const { lastStreamId } = this.#receiver;
    this.#draining = { lastStreamId };
    this.sender.writeGoAway(lastStreamId, errorCode.noError, "graceful_stop");
  }
}
