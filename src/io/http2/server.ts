import type { Duplex } from "node:stream";
import { ByteAccount } from "../byte-account/index.ts";
import type { Cancel, Clock } from "../host/index.ts";
import { type ConnectionHost, type ConnectionOptions, type Http2Connection } from "./connection.ts";
import { ConnectionSocket, type SocketOwner } from "./connection-socket.ts";

/** A TCP or unix socket, a TLSSocket, or a test's stream pair. */
export type DuplexStream = Duplex;

const tickMs = 1_000;
/**
 * The most connections that one flush writes to. An event or a GOAWAY for thousands takes several rounds of the event
 * loop, between which the member serves its peers.
 */
export const writesPerFlush = 128;

/** Counters since the server was made. */
export interface Http2Stats {
  readonly openConnections: number;
  readonly openStreams: number;
  readonly bytesSent: number;
  /** Response bytes that wait for windows or sockets. */
  readonly bytesQueued: number;
}

/**
 * The connections of one server. It accepts any duplex stream; for the fastest reads that is a
 * net.Socket fresh from its listener.
 */
export class Http2Server {
  readonly #owner: SocketOwner;
  readonly #clock: Clock;
  readonly #sockets = new Set<ConnectionSocket>();
  #isDraining = false;
  #dirty: ConnectionSocket[] = [];
  #cancelTick: Cancel | undefined;
  #whenEmpty: (() => void)[] = [];
  #closedSent = 0;
  #isFlushDue = false;
  readonly #onFlushDue = (): void => {
    this.#isFlushDue = false;
    this.flush();
  };

  constructor(
    openStream: ConnectionHost["openStream"],
    options: ConnectionOptions,
    clock: Clock,
    account = new ByteAccount({ clock }),
  ) {
    this.#clock = clock;
    this.#owner = {
      openStream,
      blocked: { bytes: 0 },
      account,
      longHeads: { bytes: 0 },
      options,
      nowMs: () => clock.nowMs(),
      enqueue: (socket) => {
        this.#dirty.push(socket);
        this.#flushLater();
      },
      onClosed: (socket) => this.#onClosed(socket),
    };
  }

  /**
   * Serves HTTP/2 on the stream until either side ends it. `owner` goes to `connection.owner`;
   * `first` are bytes that were read from the stream already.
   */
  accept(duplex: Duplex, owner: unknown, first?: Uint8Array): Http2Connection {
    const socket = new ConnectionSocket(this.#owner, duplex, owner, first);
    this.#sockets.add(socket);
    if (this.#isDraining) socket.connection.drain();
    this.#cancelTick ??= this.#clock.after(tickMs, () => this.#tick());
    return socket.connection;
  }

  /** Writes pending output now, instead of at the end of this event loop iteration. */
  flush(): void {
    const dirty = this.#dirty;
    this.#dirty = dirty.length > writesPerFlush ? dirty.splice(writesPerFlush) : [];
    if (this.#dirty.length > 0) this.#flushLater();
    for (const socket of dirty) socket.flush();
  }

  /** Sends GOAWAY on the `count` oldest connections that have not had one yet. */
  drainSome(count: number): void {
    const connections = [...this.#sockets].map(({ connection }) => connection);
    for (const each of connections.filter(({ isDraining }) => !isDraining).slice(0, count))
      each.drain();
  }

  /** Refuses new streams and lets open ones finish. After `graceMs` it closes the connections. */
  drain(graceMs: number): Promise<void> {
    this.#isDraining = true;
    for (const socket of this.#sockets) socket.connection.drain();
    if (this.#sockets.size === 0) return Promise.resolve();
    const cancel = this.#clock.after(graceMs, () => {
      // The last stream id tells a slow client which of its requests it may safely repeat.
      for (const socket of this.#sockets) {
        socket.connection.finishDrain();
        socket.flush();
      }
      this.close();
    });
    return new Promise((resolve) => {
      this.#whenEmpty.push(() => {
        cancel();
        resolve();
      });
    });
  }

  /** Ends every connection at once. */
  close(): void {
    this.#cancelTick?.();
    this.#cancelTick = undefined;
    for (const socket of this.#sockets) socket.destroy();
  }

  /**
   * Whether any large request or response is in transfer and making progress. The caller must poll
   * this regularly. Each call samples the progress of every socket, so it must not stop at the
   * first match.
   */
  isTransferring(): boolean {
    const nowMs = this.#clock.nowMs();
    return [...this.#sockets].filter((socket) => socket.isTransferring(nowMs)).length > 0;
  }

  get stats(): Http2Stats {
    const stats = {
      openConnections: this.#sockets.size,
      openStreams: 0,
      bytesSent: this.#closedSent,
      bytesQueued: 0,
    };
    for (const { connection, bytesSent } of this.#sockets) {
      stats.openStreams += connection.openStreams;
      stats.bytesSent += bytesSent;
      stats.bytesQueued += connection.sender.queuedBytes + connection.sender.output.bytes;
    }
    return stats;
  }

  #flushLater(): void {
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    this.#clock.later(this.#onFlushDue);
  }

  #tick(): void {
    const nowMs = this.#clock.nowMs();
    for (const socket of this.#sockets) socket.tick(nowMs);
    this.#cancelTick =
      this.#sockets.size > 0 ? this.#clock.after(tickMs, () => this.#tick()) : undefined;
  }

  #onClosed(socket: ConnectionSocket): void {
    this.#sockets.delete(socket);
    this.#closedSent += socket.bytesSent;
    if (this.#sockets.size > 0) return;
    const waiting = this.#whenEmpty;
    this.#whenEmpty = [];
    for (const done of waiting) done();
  }
}
