// Runs TLS handshakes on sockets that another server accepted.
import type { Socket } from "node:net";
import type { Server, TLSSocket } from "node:tls";
import {
  BadCertificateAlerts,
  rawSocketOf,
  trustIntermediates,
} from "../../node-internals/index.ts";
import { nodeTls } from "../node-tls.ts";
import { remoteAddressOf } from "../remote-address.ts";
import { handshakeError } from "./handshake-error.ts";
import { type HandshakePace, HandshakeQueue } from "./handshake-queue.ts";
import { namesOf } from "./host-names.ts";
import { NotAllowed, type ServerTls } from "./server-tls.ts";

/** The fields that etcd logs for a rejected connection. */
export interface Rejection {
  readonly error: Error;
  /** `host:port`, or "@" for a unix socket. */
  readonly remoteAddress: string;
  /** The name the client asked for. */
  readonly serverName: string;
  /** Names in the client's certificate, if it sent one. */
  readonly names: { readonly ipAddresses: string[]; readonly dnsNames: string[] } | undefined;
  /** The client closed without sending anything, as port scans and probes do. That deserves no warning. */
  readonly isEof: boolean;
}

/** How handshakes ended, since the process started. */
export interface HandshakeCounts {
  completed: number;
  /** Handshakes that failed by bad data, a bad certificate, a timeout or a disconnect. */
  failed: number;
  /** Handshakes that we ended because too many were running or queued. */
  crowdedOut: number;
}

export interface TlsAcceptorOptions {
  readonly tls: ServerTls;
  readonly handshakeTimeoutMs: number;
  /** Concurrent handshakes. One more ends the oldest, which is the most likely to have stalled. */
  readonly handshakesMax: number;
  readonly pace: HandshakePace;
  readonly counts: HandshakeCounts;
  readonly chooseProtocol: (offered: readonly string[]) => string | undefined;
  readonly onSecure: (socket: TLSSocket) => void;
  readonly onRejected: (rejection: Rejection) => void;
}

/** Interval at which queued handshakes are started. */
const turnMs = 20;

export class TlsAcceptor {
  readonly #options: TlsAcceptorOptions;
  readonly #server: Server;
  readonly #alerts: BadCertificateAlerts | undefined;
  /** Remote addresses, saved because a closed socket no longer has one. */
  readonly #addresses = new WeakMap<object, string>();
  /** Sockets whose handshakes are under way, the oldest first. */
  readonly #pending = new Set<Socket>();
  readonly #queue: HandshakeQueue<Socket>;
  #isServing = false;

  constructor(options: TlsAcceptorOptions) {
    this.#options = options;
    this.#queue = new HandshakeQueue(options.pace, performance.now());
    this.#server = nodeTls().createServer({
      ...options.tls.options,
      noDelay: true,
      handshakeTimeout: options.handshakeTimeoutMs,
      ALPNCallback: ({ protocols }) => options.chooseProtocol(protocols),
    });
    trustIntermediates(this.#server);
    if (options.tls.hasAllowedNames) this.#alerts = new BadCertificateAlerts(this.#server);
    this.#server.on("secureConnection", (socket) => this.#onSecure(socket));
    this.#server.on("tlsClientError", (error, socket) => this.#reject(error, socket));
  }

  /** Begins a handshake, or lets it wait for its turn. */
  take(socket: Socket): void {
    const { isImmediate, dropped } = this.#queue.offer(
      socket,
      socket.remoteAddress ?? "",
      performance.now(),
    );
    if (isImmediate) return this.#begin(socket);
    if (dropped !== undefined) this.#crowdOut(dropped);
    if (!this.#isServing) this.#serveLater();
  }

  #serveLater(): void {
    this.#isServing = true;
    setTimeout(this.#serveWaiting, turnMs).unref();
  }

  readonly #serveWaiting = (): void => {
    this.#isServing = false;
    const nowMs = performance.now();
    const { handshakeTimeoutMs } = this.#options;
    for (let next = this.#queue.next(nowMs); next !== undefined; next = this.#queue.next(nowMs)) {
      if (next.item.destroyed) this.#queue.giveBack();
      else if (nowMs - next.sinceMs > handshakeTimeoutMs) this.#crowdOut(next.item);
      else this.#begin(next.item);
    }
    if (this.#queue.waiting > 0) this.#serveLater();
  };

  /** Reloads the files first, as etcd does for every connection. */
  #begin(socket: Socket): void {
    const { tls } = this.#options;
    if (tls.refresh()) {
      this.#server.setSecureContext(tls.options);
      trustIntermediates(this.#server);
    }
    this.#addresses.set(socket, remoteAddressOf(socket));
    this.#evict();
    this.#pending.add(socket);
    socket.once("close", () => {
      if (this.#pending.delete(socket)) this.#options.counts.failed++;
    });
    // This is the only way to give node:tls a foreign socket. STARTTLS servers do the same.
    this.#server.emit("connection", socket);
  }

  #crowdOut(socket: Socket): void {
    this.#options.counts.crowdedOut++;
    socket.destroy();
  }

  #evict(): void {
    if (this.#pending.size < this.#options.handshakesMax) return;
    const [oldest] = this.#pending;
    if (oldest === undefined) return;
    this.#pending.delete(oldest);
    this.#crowdOut(oldest);
  }

  /** Without Node's internals it is found by its address, which a closed socket no longer has. */
  #rawOf(socket: TLSSocket): Socket | undefined {
    const raw = rawSocketOf(socket);
    if (raw !== undefined) return raw;
    const address = remoteAddressOf(socket);
    for (const each of this.#pending) if (this.#addresses.get(each) === address) return each;
    return undefined;
  }

  /** Removes the socket from the pending ones. Returns false if it was not pending. */
  #handshakeEnded(socket: TLSSocket): boolean {
    const raw = this.#rawOf(socket);
    return raw !== undefined && this.#pending.delete(raw);
  }

  #onSecure(socket: TLSSocket): void {
    this.#handshakeEnded(socket);
    socket.on("error", () => socket.destroy());
    const verdict = this.#options.tls.admit(socket);
    if (!(verdict instanceof Promise)) return this.#judge(socket, verdict);
    const since = setTimeout(() => socket.destroy(), this.#options.handshakeTimeoutMs);
    void verdict.then((error) => {
      clearTimeout(since);
      if (!socket.destroyed) this.#judge(socket, error);
    });
  }

  #judge(socket: TLSSocket, error: Error | undefined): void {
    const { counts, onSecure } = this.#options;
    if (error === undefined) {
      counts.completed++;
      return onSecure(socket);
    }
    counts.failed++;
    this.#options.onRejected(this.#rejectionOf(socket, error));
    if (error instanceof NotAllowed && this.#alerts !== undefined) this.#alerts.refuse(socket);
    else socket.destroy();
  }

  #reject(error: Error, socket: TLSSocket): void {
    // An evicted handshake has already been counted.
    if (this.#handshakeEnded(socket)) this.#options.counts.failed++;
    this.#options.onRejected(this.#rejectionOf(socket, handshakeError(error, socket)));
    socket.destroy();
  }

  #rejectionOf(socket: TLSSocket, error: Error): Rejection {
    const certificate = socket.getPeerX509Certificate?.();
    const names = certificate === undefined ? undefined : namesOf(certificate);
    const raw = this.#rawOf(socket);
    return {
      error,
      remoteAddress: (raw && this.#addresses.get(raw)) ?? remoteAddressOf(socket),
      serverName: typeof socket.servername === "string" ? socket.servername : "",
      names: names && { ipAddresses: [...names.ipAddresses], dnsNames: [...names.dnsNames] },
      isEof: error.message === "EOF",
    };
  }
}
