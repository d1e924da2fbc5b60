// Runs TLS handshakes on sockets that another server accepted.
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { closeOnTlsError, prepareAlert } from "../../node-internals/index.ts";
import { CertificateError, handshakeError } from "../../x509/index.ts";
import { nodeTls } from "../node-tls.ts";
import { remoteAddressOf } from "../remote-address.ts";
import { setCommonName } from "./common-name.ts";
import { type HandshakePace, HandshakeQueue } from "./handshake-queue.ts";
import type { ServerTls, Verdict } from "./server-tls.ts";
import { WaitingSocket } from "./waiting-socket.ts";

/** The fields that etcd logs for a rejected connection. */
export interface Rejection {
  readonly error: Error;
  /** `host:port`, or "@" for a unix socket. */
  readonly remoteAddress: string;
  /** The name the client asked for. */
  readonly serverName: string;
  /** Names in the client's certificate, if that is trusted. */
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
  /**
   * The most concurrent handshakes. A further one waits, or replaces the oldest once that has taken
   * `stalledMs`.
   */
  readonly handshakesMax: number;
  readonly stalledMs: number;
  readonly pace: HandshakePace;
  readonly counts: HandshakeCounts;
  readonly chooseProtocol: (offered: readonly string[]) => string | undefined;
  readonly onSecure: (socket: TLSSocket) => void;
  readonly onRejected: (rejection: Rejection) => void;
}

/**
 * How often queued handshakes are retried while the rate limit or the concurrency limit blocks
 * them.
 */
const turnMs = 20;
/** Handshakes that begin in one round of the event loop. Connected clients and peers are served between rounds. */
export const handshakesPerRound = 8;
/**
 * The limit on handshakes in which we have responded to the ClientHello, not counting stalled ones.
 * Their certificates could all arrive in one event loop iteration, and each takes a millisecond to
 * process. Above the limit, only one handshake begins at a time.
 */
export const answeredHandshakesMax = 128;
/**
 * A listener accepts only a few connections per event loop iteration, so handshakes slow accepting
 * down. When many clients connect at once, they would wait in the kernel's queue until they gave
 * up, and only then get their handshakes. So while connections keep arriving, handshakes
 * alternately pause and run for this long.
 */
const acceptingMs = 100;

export class TlsAcceptor {
  readonly #options: TlsAcceptorOptions;
  /** Sockets whose handshakes are under way and when they began, the oldest first. */
  readonly #pending = new Map<Socket, number>();
  readonly #queue: HandshakeQueue<WaitingSocket>;
  #isServing = false;
  #hasArrival = false;
  /** The time since which every event loop iteration has accepted a connection. */
  #acceptingSinceMs: number | undefined;

  constructor(options: TlsAcceptorOptions) {
    this.#options = options;
    this.#queue = new HandshakeQueue(options.pace, performance.now());
  }

  /** Begins a handshake, or lets it wait for its turn. */
  take(socket: Socket): void {
    const waiting = new WaitingSocket(socket);
    const { isImmediate, dropped } = this.#queue.offer(
      waiting,
      socket.remoteAddress ?? "",
      performance.now(),
      { mustWait: this.#isServing || !this.#hasRoom() },
    );
    if (isImmediate) this.#begin(socket);
    else waiting.watch();
    if (dropped !== undefined) this.#crowdOut(dropped.socket);
    this.#hasArrival = true;
    if (!this.#isServing) setImmediate(this.#onRound);
    this.#isServing = true;
  }

  readonly #onRound = (): void => {
    const nowMs = performance.now();
    this.#acceptingSinceMs = this.#hasArrival ? (this.#acceptingSinceMs ?? nowMs) : undefined;
    this.#hasArrival = false;
    const sinceMs = this.#acceptingSinceMs;
    if (sinceMs !== undefined && (nowMs - sinceMs) % (2 * acceptingMs) < acceptingMs)
      return void setImmediate(this.#onRound);
    if (this.#queue.waiting > 0 && this.#beginWaiting(nowMs) === handshakesPerRound)
      setImmediate(this.#onRound);
    else if (this.#queue.waiting > 0) setTimeout(this.#onRound, turnMs).unref();
    else this.#rest();
  };

  #rest(): void {
    this.#isServing = false;
    this.#acceptingSinceMs = undefined;
  }

  /** Returns how many began. Connections that are closed instead do not count against the rate. */
  #beginWaiting(nowMs: number): number {
    let begun = 0;
    let answered = 0;
    for (const [raw, sinceMs] of this.#pending)
      if (nowMs - sinceMs < this.#options.stalledMs && raw.bytesWritten > 0) answered++;
    const most = Math.max(1, Math.min(handshakesPerRound, answeredHandshakesMax - answered));
    while (begun < most && this.#hasRoom()) {
      const next = this.#queue.next(nowMs);
      if (next === undefined) break;
      const { socket } = next.item;
      if (!socket.destroyed && nowMs - next.sinceMs > this.#options.handshakeTimeoutMs)
        this.#crowdOut(socket);
      if (socket.destroyed) {
        this.#queue.giveBack();
      } else {
        this.#begin(next.item.release());
        begun++;
      }
    }
    return begun;
  }

  #begin(raw: Socket): void {
    const { tls, counts, handshakeTimeoutMs, chooseProtocol, onSecure, onRejected } = this.#options;
    // A closed socket no longer has an address.
    const remoteAddress = remoteAddressOf(raw);
    this.#evict();
    this.#pending.set(raw, performance.now());
    const socket = new (nodeTls().TLSSocket)(raw, {
      ...tls.socketOptions(),
      ALPNCallback: ({ protocols }) => chooseProtocol(protocols),
    });
    const sendAlert = tls.wantsCertificate ? prepareAlert(socket, raw) : undefined;
    const timer = setTimeout(
      () => conclude({ error: new Error("i/o timeout") }),
      handshakeTimeoutMs,
    );
    const conclude = ({ error, names }: Verdict): void => {
      clearTimeout(timer);
      // Only the first outcome counts, and an evicted handshake has none.
      if (!this.#pending.delete(raw)) return;
      if (error === undefined) {
        counts.completed++;
        if (names !== undefined) setCommonName(socket, names.commonName);
        return onSecure(socket);
      }
      counts.failed++;
      onRejected({
        error,
        remoteAddress,
        serverName: typeof socket.servername === "string" ? socket.servername : "",
        names: names && { ipAddresses: [...names.ipAddresses], dnsNames: [...names.dnsNames] },
        isEof: error.message === "EOF",
      });
      if (error instanceof CertificateError && sendAlert !== undefined) sendAlert(error.alert);
      else socket.destroy();
    };
    closeOnTlsError(socket);
    socket.on("error", (error: Error) => conclude({ error: handshakeError(error) }));
    socket.once("close", () => conclude({ error: new Error("EOF") }));
    socket.once("secure", () => {
      const verdict = tls.admit(socket);
      if (verdict instanceof Promise)
        void verdict.then((late) => socket.destroyed || conclude(late));
      else conclude(verdict);
    });
  }

  #crowdOut(socket: Socket): void {
    this.#options.counts.crowdedOut++;
    socket.destroy();
  }

  #hasRoom(): boolean {
    const { handshakesMax, stalledMs } = this.#options;
    const [oldestMs = 0] = this.#pending.values();
    return this.#pending.size < handshakesMax || performance.now() - oldestMs >= stalledMs;
  }

  #evict(): void {
    if (this.#pending.size < this.#options.handshakesMax) return;
    const [oldest] = this.#pending.keys();
    if (oldest === undefined) return;
    this.#pending.delete(oldest);
    this.#crowdOut(oldest);
  }
}
