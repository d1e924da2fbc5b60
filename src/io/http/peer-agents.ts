// Node's connection pools, with the dial limits of Go's http.Transport.
import type { Agent as PlainAgent, AgentOptions, RequestOptions } from "node:http";
import type { Agent as TlsAgent } from "node:https";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { RefusalAlert } from "../node-internals/index.ts";
import { connectTls, type TlsDialOptions } from "../x509/index.ts";
import { type Dial, Dials } from "./dials.ts";
import { Agent } from "./node-http.ts";
import { nodeHttps } from "./node-tls.ts";
import { type ClientTls, defaultTls } from "./tls/client-tls.ts";

/** etcd's time limit for the TLS handshake. */
const handshakeTimeoutMsMax = 10_000;

export interface DialSettings {
  /** Time limit for connecting, excluding TLS. etcd uses 1 s plus the election timeout. */
  readonly dialTimeoutMs: number;
  /** Time limit for the TLS handshake. The default and the maximum are 10 s. */
  readonly handshakeTimeoutMs?: number;
  /** Called for every new connection, so that renewed certificates apply at once. */
  readonly tls?: ClientTls;
}

type Connected = (error: Error | null, stream: Duplex) => void;
type Connecting = Duplex | null | undefined;

/** The agents for one kind of call: on pooled connections, or on a connection each. */
export class PeerAgents {
  readonly #options: AgentOptions;
  readonly #dialTimeoutMs: number;
  readonly #handshakeTimeoutMs: number;
  readonly #tls: ClientTls | undefined;
  readonly #dialsByAddress = new Map<string, Dials>();
  /** Sockets that are still connecting. No agent owns them yet, so `close` must destroy them. */
  readonly #dialling = new Set<Socket>();
  readonly #plain: PlainAgent;
  #secure: TlsAgent | undefined;

  constructor(options: AgentOptions, { dialTimeoutMs, handshakeTimeoutMs, tls }: DialSettings) {
    this.#options = options;
    this.#dialTimeoutMs = dialTimeoutMs;
    this.#handshakeTimeoutMs = Math.min(handshakeTimeoutMs ?? Infinity, handshakeTimeoutMsMax);
    this.#tls = tls;
    const connect = this.#connect.bind(this);
    this.#plain = new (class extends Agent {
      override createConnection(to: RequestOptions, done?: Connected): Connecting {
        return connect(to, super.createConnection(to) as Socket, done);
      }
    })(options);
  }

  agent(isTls: boolean): PlainAgent | TlsAgent {
    if (!isTls) return this.#plain;
    this.#secure ??= this.#tlsAgent();
    return this.#secure;
  }

  /** The dial limiter for reused connections; undefined if each call has its own connection. */
  dialsTo(to: RequestOptions): Dials | undefined {
    return this.#options.keepAlive === true ? this.#placeOf(to) : undefined;
  }

  destroy(): void {
    this.#plain.destroy();
    this.#secure?.destroy();
    for (const socket of this.#dialling) socket.destroy();
  }

  /**
   * Reads the TLS options again for each connection, and resumes no session, so each is fully
   * verified.
   */
  #tlsAgent(): TlsAgent {
    const { Agent: NodeTlsAgent } = nodeHttps();
    const tls = this.#tls ?? defaultTls;
    const connect = this.#connect.bind(this);
    return new (class extends NodeTlsAgent {
      override createConnection(to: RequestOptions, done?: Connected): Connecting {
        const alert = new RefusalAlert();
        const socket = connectTls({ ...(to as TlsDialOptions), ...tls() }, () => alert.send());
        alert.watch(socket);
        return connect(to, socket, done);
      }
    })(this.#options);
  }

  /** A single-use connection goes to its call at once. A pooled one is handed out when it is connected. */
  #connect(to: RequestOptions, socket: Socket, done?: Connected): Connecting {
    if (this.#options.keepAlive !== true || done === undefined) {
      this.#limit(socket, () => {});
      return socket;
    }
    const dials = this.#placeOf(to);
    const dial = dials.dial();
    this.#dialling.add(socket);
    this.#limit(socket, (error) => {
      this.#dialling.delete(socket);
      done(error ?? null, socket);
      if (error !== undefined) dials.failed(dial);
      // If its call was aborted, the connection becomes free for others on the next turn of the event
      // loop.
      else setImmediate(() => this.#open(dials, dial, socket));
    });
    return undefined;
  }

  #open(dials: Dials, dial: Dial, socket: Socket): void {
    if (socket.destroyed) return dials.failed(dial);
    socket.once("close", () => dials.closed());
    dials.connected(dial);
  }

  /** Enforces the dial timeout. Calls `done` once, when the socket connects or fails. */
  #limit(socket: Socket, done: (error: Error | undefined) => void): void {
    const isTls = "encrypted" in socket;
    let isOver = false;
    const tooLate = (words: string) => (): void => void socket.destroy(new Error(words));
    let timer = setTimeout(tooLate("dial timeout"), this.#dialTimeoutMs).unref();
    const end = (error?: Error): void => {
      if (isOver) return;
      isOver = true;
      clearTimeout(timer);
      done(error);
    };
    socket.once("connect", () => {
      if (!isTls) return end();
      clearTimeout(timer);
      timer = setTimeout(
        tooLate("net/http: TLS handshake timeout"),
        this.#handshakeTimeoutMs,
      ).unref();
    });
    if (isTls) socket.once("secureConnect", () => socket.destroyed || end());
    socket.on("error", end);
    socket.once("close", () => end(new Error("socket hang up")));
  }

  #placeOf({ host, port, socketPath }: RequestOptions): Dials {
    const name = `${host}:${port}:${socketPath}`;
    let dials = this.#dialsByAddress.get(name);
    if (dials !== undefined) return dials;
    // Forget idle addresses, because members come and go.
    for (const [other, { isIdle }] of this.#dialsByAddress)
      if (isIdle) this.#dialsByAddress.delete(other);
    dials = new Dials();
    this.#dialsByAddress.set(name, dials);
    return dials;
  }
}
