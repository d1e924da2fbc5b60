// Joins a connection to a duplex stream. All output of one event loop iteration goes out in one write.
import type { Duplex } from "node:stream";
import {
  beginReading,
  copiesOnWrite,
  sendProgressOf,
  writeAtOnce,
} from "../node-internals/index.ts";
import { type ConnectionHost, type ConnectionOptions, Http2Connection } from "./connection.ts";
import { type Outgoing, recycleChunks } from "./output-buffer.ts";
import type { RequestHead } from "./request-head.ts";
import type { Http2Stream } from "./stream.ts";

/**
 * When the output for a blocked socket reaches this multiple of the sender's limit, we stop reading
 * requests.
 */
const blockedFactor = 4;
/**
 * A connection whose input has taken this long is read no further in that iteration of the event loop.
 * libuv would read up to 2 MiB, which can be 100,000 messages.
 */
const readMsMax = 2;
/** After a GOAWAY, the peer has this long to read it before the socket is closed. */
const lingerMs = 1_000;
/**
 * A large request or response counts as in transfer until it has made no progress for this long.
 */
const transferGapMs = 2_000;

/** What a socket needs from its server. */
export interface SocketOwner extends Pick<ConnectionHost, "account" | "longHeads"> {
  readonly nowMs: () => number;
  /** Bytes of all its unfinished writes. */
  readonly blocked: { bytes: number };
  readonly options: ConnectionOptions;
  readonly openStream: ConnectionHost["openStream"];
  /** Calls `flush` once this round's work is done. */
  enqueue(socket: ConnectionSocket): void;
  onClosed(socket: ConnectionSocket): void;
}

export class ConnectionSocket implements ConnectionHost {
  readonly connection: Http2Connection;
  readonly account: ConnectionHost["account"];
  readonly longHeads: ConnectionHost["longHeads"];
  bytesSent = 0;
  readonly #owner: SocketOwner;
  readonly #duplex: Duplex;
  readonly #recycles: boolean;
  readonly #onWritten = (): void => this.#written();
  #isQueued = false;
  #isPaused = false;
  #isClosed = false;
  /** The time that input has taken since the last flush. */
  #readMs = 0;
  #endedMs: number | undefined;
  /**
   * The bytes of large requests and responses transferred so far, and when that count last changed.
   */
  #transferredBytes = 0;
  #transferredMs = -Infinity;
  #sendProgress = 0;
  #writesIssued = 0;
  #writesDone = 0;
  /** The write that has not finished, and since when. */
  #blocked: { readonly outgoing: Outgoing; readonly sinceMs: number } | undefined;

  constructor(owner: SocketOwner, duplex: Duplex, streamOwner: unknown, first?: Uint8Array) {
    this.#owner = owner;
    this.account = owner.account;
    this.longHeads = owner.longHeads;
    this.connection = new Http2Connection(this, owner.options, owner.nowMs());
    this.connection.sender.blocked = owner.blocked;
    this.connection.owner = streamOwner;
    this.#duplex = beginReading(duplex, (bytes, length) => this.#onBytes(bytes, length));
    this.#recycles = copiesOnWrite(this.#duplex);
    this.#duplex.on("end", () => this.#onEnd());
    this.#duplex.on("close", () => this.#onClose());
    this.#duplex.on("error", () => this.#duplex.destroy());
    if (first !== undefined && first.length > 0) this.#onBytes(first, first.length);
  }

  openStream(
    connection: Http2Connection,
    id: number,
    head: RequestHead,
    isEnd: boolean,
  ): Http2Stream {
    return this.#owner.openStream(connection, id, head, isEnd);
  }

  wake(): void {
    if (this.#isQueued) return;
    this.#isQueued = true;
    this.#owner.enqueue(this);
  }

  flush(): void {
    this.#isQueued = false;
    this.#readMs = 0;
    if (this.#isClosed) return;
    const { sender } = this.connection;
    const isBlocked = this.#blocked !== undefined;
    this.#setPaused(isBlocked && sender.output.bytes >= blockedFactor * sender.outputBytesMax);
    if (isBlocked || this.#endedMs !== undefined) return;
    sender.pump();
    if (sender.output.bytes > 0) this.#write(sender.output.take());
    if (this.#blocked === undefined) this.#afterWrite();
  }

  get sendProgress(): number {
    return sendProgressOf(this.#duplex);
  }

  /**
   * Whether a large request or response is in transfer and making progress. Progress is detected by
   * comparing with earlier samples, so the caller must poll this regularly.
   */
  isTransferring(nowMs: number): boolean {
    this.#noteSendProgress(nowMs);
    this.#noteTransfer(nowMs);
    return this.connection.failure === undefined && nowMs - this.#transferredMs < transferGapMs;
  }

  /** Checks the timeouts. Called once a second. */
  tick(nowMs: number): void {
    const { connection } = this;
    const blockedMs = this.#blocked?.sinceMs ?? nowMs;
    this.#noteTransfer(nowMs);
    if (nowMs - blockedMs > lingerMs || connection.awaitsKeepaliveAck)
      this.#noteSendProgress(nowMs);
    const isStuck =
      nowMs - Math.max(blockedMs, connection.aliveMs) > this.#owner.options.stallTimeoutMs;
    // Keep the socket open while the client is still reading. A closed socket responds to a window
    // update with a TCP reset, which discards what the client has not read.
    const isLeft =
      this.#endedMs !== undefined &&
      nowMs - this.#endedMs > lingerMs &&
      !this.isTransferring(nowMs);
    if (isStuck || isLeft || !connection.tick(nowMs)) this.destroy();
  }

  destroy(): void {
    this.#duplex.destroy();
    this.#onClose();
  }

  #noteTransfer(nowMs: number): void {
    const { sender, windows } = this.connection;
    const bytes = sender.sentBytes + windows.uploadedBytes;
    if (bytes !== this.#transferredBytes) this.#transferredMs = nowMs;
    this.#transferredBytes = bytes;
  }

  #noteSendProgress(nowMs: number): void {
    const progress = this.sendProgress;
    if (progress !== this.#sendProgress && progress > 0) {
      this.connection.aliveMs = nowMs;
      this.#transferredMs = nowMs;
    }
    this.#sendProgress = progress;
  }

  #onBytes(bytes: Uint8Array, length: number): void {
    const { connection } = this;
    const startMs = this.#owner.nowMs();
    // After our last byte, only the client's window updates show that it still reads.
    if (this.#endedMs !== undefined && this.isTransferring(startMs)) this.#transferredMs = startMs;
    connection.receive(bytes, 0, length, startMs);
    this.#readMs += this.#owner.nowMs() - startMs;
    if (this.#readMs >= readMsMax) this.#setPaused(true);
    if (connection.isFailed || this.#isPaused) this.wake();
  }

  #write(outgoing: Outgoing): void {
    const duplex = this.#duplex;
    const { segments } = outgoing;
    const last = segments.length - 1;
    this.bytesSent += outgoing.bytes;
    if (last === 0) {
      const rest = writeAtOnce(duplex, segments[0]!);
      if (rest === undefined) return recycleChunks(outgoing.chunks);
      this.#writesIssued++;
      duplex.write(rest, this.#onWritten);
    } else {
      this.#writesIssued++;
      duplex.cork();
      for (let at = 0; at < last; at++) duplex.write(segments[at]);
      duplex.write(segments[last], this.#onWritten);
      duplex.uncork();
    }
    if (this.#recycles && duplex.writableLength === 0) return recycleChunks(outgoing.chunks);
    this.#blocked = { outgoing, sinceMs: this.connection.nowMs };
    this.#owner.blocked.bytes += outgoing.bytes;
  }

  #unblock(): void {
    this.#owner.blocked.bytes -= this.#blocked?.outgoing.bytes ?? 0;
    this.#blocked = undefined;
  }

  #written(): void {
    this.#writesDone++;
    if (this.#blocked === undefined || this.#writesDone < this.#writesIssued) return;
    if (this.#recycles) recycleChunks(this.#blocked.outgoing.chunks);
    this.#unblock();
    this.flush();
  }

  #setPaused(isPaused: boolean): void {
    if (isPaused === this.#isPaused) return;
    this.#isPaused = isPaused;
    if (isPaused) this.#duplex.pause();
    else this.#duplex.resume();
  }

  #afterWrite(): void {
    const { connection } = this;
    if (connection.sender.hasReady) return this.wake();
    if (!connection.isFailed && !connection.isDrained) return;
    if (connection.sender.output.bytes > 0) return this.wake();
    this.#endedMs = this.#owner.nowMs();
    connection.close();
    this.#duplex.end();
  }

  /** Like grpc-go, cancels all requests when the peer closes its side. */
  #onEnd(): void {
    this.#endedMs ??= this.#owner.nowMs();
    this.connection.close();
    this.#duplex.end();
  }

  #onClose(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#unblock();
    this.connection.close();
    this.#owner.onClosed(this);
  }
}
