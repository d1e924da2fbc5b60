// The counterpart of `PeerClient` for simulated sockets. It pools connections, retries and fails in
// the same way.
import type { Cancel } from "../../../src/io/host/index.ts";
// The folder's index needs Node's sockets, and the playground runs this file in a browser.
import { isRetryable } from "../../../src/io/http/retry.ts";
import type {
  PeerAnswerHead,
  PeerCall,
  PeerCallEvents,
  PeerCallRequest,
  PeerDialer,
} from "../../../src/io/http/index.ts";
import type { SimClock } from "../../member/clock.ts";
import type { Process } from "../../loop.ts";
import { type ByteEnd, errorOf } from "./end.ts";
import type { Reports } from "./checks.ts";
import type { ByteNetwork } from "./network.ts";
import { headBytes, HttpParser } from "./parser.ts";

export interface DialerDeps {
  readonly network: ByteNetwork;
  readonly hostIndex: number;
  readonly process: Process;
  readonly clock: SimClock;
  readonly dialTimeoutMs: number;
  readonly reports: Reports;
}

const idleTimeoutMs = 4000;

export class SimPeerDialer implements PeerDialer {
  readonly deps: DialerDeps;
  readonly #idle = new Map<string, ClientConnection[]>();
  readonly #all = new Set<ClientConnection>();

  constructor(deps: DialerDeps) {
    this.deps = deps;
  }

  open(request: PeerCallRequest, events: PeerCallEvents): PeerCall {
    return new SimPeerCall(this, request, events);
  }

  close(): void {
    for (const connection of this.#all) connection.destroy(new Error("socket hang up"));
  }

  /** A connection of the pool, or a new one. */
  connection(host: string, isPooled: boolean): ClientConnection {
    const kept = isPooled ? this.#idle.get(host)?.pop() : undefined;
    if (kept !== undefined) return kept;
    const made = new ClientConnection(this, host);
    this.#all.add(made);
    return made;
  }

  keep(connection: ClientConnection): void {
    const idle = this.#idle.get(connection.host) ?? [];
    idle.push(connection);
    this.#idle.set(connection.host, idle);
  }

  forget(connection: ClientConnection): void {
    this.#all.delete(connection);
    const idle = this.#idle.get(connection.host);
    if (idle?.includes(connection)) idle.splice(idle.indexOf(connection), 1);
  }
}

/** Carries one call after another. */
class ClientConnection {
  readonly host: string;
  readonly #dialer: SimPeerDialer;
  readonly #end: ByteEnd;
  readonly #parser: HttpParser;
  #call: SimPeerCall | undefined;
  /** Whether it has carried a call before this one. */
  isReused = false;
  #isGone = false;
  #closesAfter = false;
  #isHeard = false;
  readonly #cancelDial: Cancel;
  #cancelIdle: Cancel = () => {};

  constructor(dialer: SimPeerDialer, host: string) {
    const { network, hostIndex, process, clock, dialTimeoutMs } = dialer.deps;
    this.#dialer = dialer;
    this.host = host;
    this.#parser = new HttpParser({
      onHead: ({ start, header }) => {
        this.#isHeard = true;
        this.#closesAfter = header("Connection") === "close";
        this.#call?.head({ status: Number(start[1]), header });
      },
      onBody: (bytes) => this.#call?.events.onBytes(bytes),
      onMessageEnd: () => this.#answered(),
    });
    this.#end = network.dial(
      { hostIndex, process, target: host },
      {
        onBytes: (bytes) => {
          this.#parser.feed(bytes, () => !this.#isGone);
        },
        onEnd: () => this.#broke("socket hang up"),
        onDrain: () => this.#call?.drained(),
        onClosed: (error) => {
          this.#gone();
          this.#call?.broke(error, !this.#isHeard);
        },
      },
    );
    this.#end.onConnected = () => this.#cancelDial();
    this.#cancelDial = clock.after(dialTimeoutMs, () => this.destroy(new Error("dial timeout")));
  }

  begin(call: SimPeerCall, head: Uint8Array): void {
    this.#cancelIdle();
    this.#call = call;
    this.#isHeard = false;
    this.#end.write(head);
  }

  write(bytes: Uint8Array): boolean {
    return this.#end.write(bytes);
  }

  get acknowledgedBytes(): number {
    return this.#end.acknowledgedBytes;
  }

  /** Closes the connection without notifying the caller, which is gone. */
  abandon(): void {
    this.#call = undefined;
    this.destroy(new Error("abandoned"));
  }

  destroy(error: Error): void {
    if (this.#isGone) return;
    this.#gone();
    this.#end.destroy();
    const { network, process } = this.#dialer.deps;
    const call = this.#call;
    if (call === undefined) return;
    network.loop.after(0, process, "call fails", () => call.broke(error, !this.#isHeard));
  }

  /** Reports a close by the peer with the error that Node would give. */
  #broke(words: string): void {
    this.#gone();
    this.#end.destroy();
    const errorMessage = this.#isHeard ? "aborted" : words;
    this.#call?.broke(errorOf("ECONNRESET", errorMessage), !this.#isHeard);
  }

  #gone(): void {
    this.#isGone = true;
    this.#cancelDial();
    this.#cancelIdle();
    this.#dialer.forget(this);
  }

  #answered(): void {
    const call = this.#call;
    this.#call = undefined;
    // A connection cannot be reused if the response came before the request body was sent.
    if (call?.isPooled !== true || this.#closesAfter || !call.isWhole) {
      this.#gone();
      this.#end.destroy();
    } else {
      this.isReused = true;
      this.#cancelIdle = this.#dialer.deps.clock.after(idleTimeoutMs, () => {
        this.destroy(new Error("idle"));
      });
      this.#dialer.keep(this);
    }
    call?.answered();
  }
}

class SimPeerCall implements PeerCall {
  readonly events: PeerCallEvents;
  readonly isPooled: boolean;
  /** Whether all of the request was written. */
  isWhole = false;
  readonly #dialer: SimPeerDialer;
  readonly #request: PeerCallRequest;
  #connection: ClientConnection;
  #isOver = false;
  #isRetry = false;

  constructor(dialer: SimPeerDialer, request: PeerCallRequest, events: PeerCallEvents) {
    this.#dialer = dialer;
    this.#request = request;
    this.events = events;
    this.isPooled = request.connection === "pooled";
    this.#connection = this.#begin();
  }

  write(bytes: Uint8Array): boolean {
    return this.#isOver || this.#connection.write(bytes);
  }

  end(): void {
    this.isWhole = true;
  }

  sendProgress(): number {
    return this.#connection.acknowledgedBytes;
  }

  abort(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#connection.abandon();
  }

  // Connection events ---------------------------------------------------------------------------

  head(head: PeerAnswerHead): void {
    if (!this.#isOver) this.events.onHead(head);
  }

  drained(): void {
    if (!this.#isOver) this.events.onDrain();
  }

  answered(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.events.onEnd();
  }

  broke(error: Error, isUnheard: boolean): void {
    if (this.#isOver) return;
    const { isReused } = this.#connection;
    const { code } = error as { code?: string };
    if (isUnheard && isReused && !this.#isRetry && isRetryable(this.#request, code)) {
      this.#isRetry = true;
      this.#connection = this.#begin();
      return;
    }
    this.#isOver = true;
    const { method, url } = this.#request;
    const path = method === "POST" ? url.slice(url.indexOf("/raft")) : "";
    this.#dialer.deps.reports.during(path, () => this.events.onError(error));
  }

  #begin(): ClientConnection {
    const { method, url, headers, body } = this.#request;
    const [, host = "", path = ""] = /^http:\/\/([^/:]+)[^/]*(\/.*)$/.exec(url)!;
    const size = typeof body === "number" ? body : body?.length;
    const length = size === undefined ? {} : { "Content-Length": String(size) };
    const start = `${method} ${path} HTTP/1.1`;
    const connection = this.#dialer.connection(host, this.isPooled);
    connection.begin(this, headBytes(start, { Host: host, ...headers, ...length }));
    if (typeof body !== "number") {
      if (body !== undefined) connection.write(body);
      this.isWhole = true;
    }
    return connection;
  }
}
