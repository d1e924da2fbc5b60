import type { IncomingMessage as Message, Server as Http1Server } from "node:http";
import type { RequestListener, ServerResponse } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import type { Duplex } from "node:stream";
import { setImmediate as nextRound } from "node:timers/promises";
import { defaultListenerLimits, type ListenerLimits } from "./limits.ts";
import { Listener, type ListenerOptions } from "./listener.ts";
import { PlainConnection, type PlainListener } from "./plain-connection.ts";
import { type ListenAddress, localAddressOf, remoteAddressOf } from "./remote-address.ts";
import { withNormalizedRequests, normalizeRequest } from "./normalize-request.ts";
import { type Protocol, sniff, sniffTls } from "./sniff.ts";
import { createServer as createHttp1Server } from "./node-http.ts";
import { commonNameOf } from "./tls/common-name.ts";
import type { ServerTls } from "./tls/server-tls.ts";
import { type HandshakeCounts, type Rejection, TlsAcceptor } from "./tls/tls-acceptor.ts";
import { upgradeChoice } from "./upgrade-choice.ts";

/** The other end of a connection. */
export interface RemotePeer {
  readonly address: string;
  readonly localAddress?: string;
  /** Common name of the client certificate, when TLS verified one; empty when that has no name. */
  readonly commonName: string | undefined;
}

export interface MuxOptions extends Pick<ListenerOptions, "duplicate"> {
  /** Takes an HTTP/2 connection; `first` are the bytes already read. Without it those are closed. */
  readonly onHttp2?: (stream: Duplex, peer: RemotePeer, first: Uint8Array) => void;
  /** Serves HTTP/1 requests. Without it such connections are closed. */
  readonly onHttp1?: RequestListener;
  /** Gets short, ordinary POSTs before `onHttp1` does, at a lower cost. */
  readonly onPlain?: PlainListener;
  /** Takes over an HTTP/1 connection whose WebSocket upgrade `upgrades` accepts. */
  readonly onUpgrade?: (request: Message, stream: Duplex, first: Buffer) => void;
  /** Chooses the upgrade requests for `onUpgrade`. The others are served as plain requests. */
  readonly upgrades?: (request: Message) => boolean;
  /** Enables TLS. The listener chooses the ALPN protocols. */
  readonly tls?: ServerTls;
  /** With `tls`: also serve clients that do not begin with a handshake. */
  readonly alsoInClear?: boolean;
  /** A connection was accepted. Nothing has been read from it yet. */
  readonly onAccepted?: () => void;
  /** A TLS handshake failed, or its certificate was refused. */
  readonly onRejected?: (rejection: Rejection) => void;
  /** The counters for TLS handshakes. Listeners may share them. */
  readonly handshakes?: HandshakeCounts;
  readonly limits?: Partial<ListenerLimits>;
}

/** In a drain, an HTTP/1 connection is closed when it has been idle for this long. */
const drainIdleMs = 200;

/** One listening socket that serves gRPC over HTTP/2 and plain HTTP/1 side by side. */
export class Mux {
  readonly #options: MuxOptions;
  readonly #limits: ListenerLimits;
  readonly #listener: Listener;
  readonly #http1: Http1Server | undefined;
  /**
   * The server for requests whose lines end in a bare LF, as shell scripts write them. Go accepts
   * those.
   */
  #lenientHttp1: Http1Server | undefined;
  readonly #tls: TlsAcceptor | undefined;
  readonly #open = new Set<Duplex>();
  /** The HTTP/1 connections, each with its latest request's state. */
  readonly #http1Connections = new Map<Socket, PlainConnection | ServerResponse>();
  readonly #starts = new StartQueue();
  #accepted = 0;
  #isDraining = false;

  constructor(options: MuxOptions) {
    this.#options = options;
    this.#limits = { ...defaultListenerLimits, ...options.limits };
    this.#http1 = this.#makeHttp1();
    this.#tls = options.tls === undefined ? undefined : this.#makeTls(options.tls);
    this.#listener = new Listener({
      onSocket: (socket) => this.#onSocket(socket),
      connectionsMax: this.#limits.connectionsMax,
      duplicate: options.duplicate,
    });
  }

  /** Starts accepting, or rejects with Go's text. */
  listen(address: ListenAddress): Promise<AddressInfo | string> {
    return this.#listener.listen(address);
  }

  /** The number of open connections, including those whose protocol is not known yet. */
  get connections(): number {
    return this.#open.size;
  }

  /**
   * Stops accepting, and ends each HTTP/1 connection after its next response or when it is idle.
   * Resolves when all connections have closed, those of HTTP/2 too.
   */
  async drain(): Promise<void> {
    // When the listener closes, the kernel resets the connections in its accept queue, so accept
    // those first. This is limited to a few iterations, so that a steady flow of new connections
    // cannot delay the drain.
    for (let seen = -1, rounds = 0; seen < this.#accepted && rounds < 3; rounds++) {
      seen = this.#accepted;
      await nextRound();
    }
    this.#isDraining = true;
    const closeIdle = this.#idleCloser();
    closeIdle();
    // Timers fire before sockets are read, so a request that has arrived would not count yet.
    const timer = setTimeout(() => {
      setImmediate(() => {
        closeIdle();
        timer.refresh();
      });
    }, drainIdleMs);
    await this.#listener.close();
    clearTimeout(timer);
  }

  /**
   * Returns a function that closes the connections that have been idle since its last call. Closing a busy
   * client's connection between two requests would race with its next one.
   */
  #idleCloser(): () => void {
    const idleAtBytes = new WeakMap<Socket, number>();
    return () => {
      for (const [socket, latest] of this.#http1Connections) {
        const isIdle = latest instanceof PlainConnection ? latest.isIdle : latest.writableEnded;
        if (!isIdle || socket.writableLength > 0) idleAtBytes.delete(socket);
        else if (idleAtBytes.get(socket) === socket.bytesRead) socket.destroy();
        else idleAtBytes.set(socket, socket.bytesRead);
      }
    };
  }

  /**
   * Stops accepting, and closes HTTP/1 connections and those of unknown protocol. Resolves once the
   * HTTP/2 server has closed its connections too.
   */
  close(): Promise<void> {
    const closed = this.#listener.close();
    for (const stream of this.#open) stream.destroy();
    this.#http1?.close();
    this.#lenientHttp1?.close();
    return closed;
  }

  #makeTls(tls: ServerTls): TlsAcceptor {
    const limits = this.#limits;
    return new TlsAcceptor({
      tls,
      handshakeTimeoutMs: limits.tlsHandshakeTimeoutMs,
      handshakesMax: limits.tlsHandshakesMax,
      stalledMs: limits.tlsHandshakeStalledMs,
      pace: {
        perSecond: limits.tlsHandshakesPerSecond,
        burst: limits.tlsHandshakesBurst,
        waitingMax: limits.tlsHandshakesWaitingMax,
      },
      counts: this.#options.handshakes ?? { completed: 0, failed: 0, crowdedOut: 0 },
      chooseProtocol: (offered) => this.#chooseProtocol(offered),
      onSecure: (socket) => this.#onStream(socket),
      onRejected: (rejection) => this.#options.onRejected?.(rejection),
    });
  }

  /** As in Go, HTTP/2 wins whenever it is offered. Many gRPC clients offer both. */
  #chooseProtocol(offered: readonly string[]): string | undefined {
    const { onHttp1, onHttp2 } = this.#options;
    if (onHttp2 !== undefined && offered.includes("h2")) return "h2";
    return onHttp1 !== undefined && offered.includes("http/1.1") ? "http/1.1" : undefined;
  }

  #makeHttp1({ isLenient = false } = {}): Http1Server | undefined {
    const { onHttp1, onUpgrade, upgrades } = this.#options;
    if (onHttp1 === undefined) return undefined;
    const answer = withNormalizedRequests(onHttp1);
    const server = createHttp1Server(
      {
        maxHeaderSize: this.#limits.http1HeaderBytesMax,
        headersTimeout: this.#limits.http1HeadersTimeoutMs,
        // The body of a watch or of a raft stream may stay open for days.
        requestTimeout: 0,
        keepAliveTimeout: this.#limits.http1KeepAliveTimeoutMs,
        connectionsCheckingInterval: Math.min(5_000, this.#limits.http1HeadersTimeoutMs),
        requireHostHeader: false,
        insecureHTTPParser: isLenient,
        // An upgrade that is not accepted is served as a plain request.
        ...(upgrades !== undefined &&
          upgradeChoice((request) => normalizeRequest(request) === undefined && upgrades(request))),
      },
      (request, response) => {
        // The lenient parser may disagree with a proxy on where a request ends, so no second one is served.
        if (isLenient && (this.#http1Connections.has(request.socket) || request.socket.destroyed))
          return void request.socket.destroy();
        if (!request.socket.destroyed) this.#http1Connections.set(request.socket, response);
        if (this.#isDraining || isLenient) response.shouldKeepAlive = false;
        answer(request, response);
      },
    );
    if (onUpgrade !== undefined) {
      server.on("upgrade", (request, stream, first) => {
        // A WebSocket ends with its call.
        this.#http1Connections.delete(request.socket);
        onUpgrade(request, stream, first);
      });
    }
    // Node checks its time limits only after this event, and this server never listens by itself.
    server.emit("listening");
    return server;
  }

  #onSocket(socket: Socket): void {
    this.#accepted++;
    this.#options.onAccepted?.();
    const tls = this.#tls;
    if (tls === undefined) return this.#onStream(socket);
    this.#own(socket);
    if (this.#options.alsoInClear !== true) return tls.take(socket);
    sniffTls(socket, this.#limits.sniffTimeoutMs, (isTls) => {
      if (isTls) return tls.take(socket);
      this.#open.delete(socket);
      this.#onStream(socket);
    });
  }

  #own(stream: Socket): void {
    this.#open.add(stream);
    stream.on("close", () => {
      this.#open.delete(stream);
      this.#http1Connections.delete(stream);
    });
    stream.on("error", () => stream.destroy());
  }

  #onStream(stream: Socket): void {
    // Read the address now: a socket loses it once it is handed over.
    const peer = {
      address: remoteAddressOf(stream),
      localAddress: localAddressOf(stream),
      commonName: commonNameOf(stream),
    };
    this.#own(stream);
    sniff(stream, this.#limits.sniffTimeoutMs, (protocol, first) =>
      this.#start(protocol, stream, peer, first),
    );
  }

  #start(protocol: Protocol, stream: Socket, peer: RemotePeer, first: Uint8Array): void {
    if (!this.#starts.isFull)
      return this.#starts.run(() => this.#hand(protocol, stream, peer, first));
    // A socket with unread bytes does not end, even if its client has closed its side.
    stream.unshift(first);
    this.#starts.run(() => {
      if (stream.destroyed) return;
      const bytes = stream.read() as Buffer;
      if (protocol === "http1") return this.#hand(protocol, stream, peer, bytes);
      // HTTP/2 takes the socket over, and would miss an end that has already arrived.
      process.nextTick(() => {
        if (stream.readableEnded) stream.destroy();
        else this.#hand(protocol, stream, peer, bytes);
      });
    });
  }

  #hand(protocol: Protocol, stream: Socket, peer: RemotePeer, first: Uint8Array): void {
    const { onHttp2 } = this.#options;
    if (protocol === "http2" && onHttp2 !== undefined) {
      this.#open.delete(stream);
      onHttp2(stream, peer, first);
    } else if (protocol === "http1" && this.#http1 !== undefined) {
      this.#serveHttp1(stream, peer, first);
    } else {
      stream.destroy();
    }
  }

  #serveHttp1(socket: Socket, peer: RemotePeer, first: Uint8Array): void {
    const { onPlain } = this.#options;
    const lineEnd = first.indexOf(0x0a);
    const isBare = lineEnd > 0 && first[lineEnd - 1] !== 0x0d;
    const server = isBare
      ? (this.#lenientHttp1 ??= this.#makeHttp1({ isLenient: true }))
      : this.#http1;
    const handOver = (): void => {
      this.#http1Connections.delete(socket);
      server?.emit("connection", socket);
    };
    if (onPlain === undefined) {
      socket.unshift(first);
      return handOver();
    }
    // During a drain, leave requests to Node's server, which tells the client that the connection
    // will close.
    const listener: PlainListener = (request, body, done) =>
      this.#isDraining ? undefined : onPlain(request, body, done);
    const plain = new PlainConnection({ socket, remoteAddress: peer.address, listener, handOver });
    this.#http1Connections.set(socket, plain);
    plain.start(first);
  }
}

/**
 * Starts a few new connections in each round of the event loop. The first request of a connection costs
 * about 0.1 ms, so a thousand at once would stall the clients that are already connected.
 */
export const startsPerRound = 8;

export class StartQueue {
  /** The queued starts. The limit on connections also bounds this queue. */
  readonly #waiting: (() => void)[] = [];
  #left = startsPerRound;

  /** Whether the next start would wait. */
  get isFull(): boolean {
    return this.#left === 0;
  }

  /** Calls `start` now, or queues it for a later event loop iteration. */
  run(start: () => void): void {
    if (this.isFull) return void this.#waiting.push(start);
    if (--this.#left === 0) setImmediate(this.#onRound);
    start();
  }

  readonly #onRound = (): void => {
    this.#left = startsPerRound;
    for (const start of this.#waiting.splice(0, startsPerRound)) this.run(start);
  };
}
