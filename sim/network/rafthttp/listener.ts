// The counterpart of `peerListener` for simulated sockets. It receives requests from other members.
import type {
  HeaderFields,
  PeerBodyEvents,
  PeerRequest,
  PeerResponse,
} from "../../../src/io/http/index.ts";
import type { Loop, Process } from "../../loop.ts";
import type { Reports } from "./checks.ts";
import type { ByteEnd } from "./end.ts";
import { chunkEnd, chunkHead, headBytes, type HttpHead, HttpParser, lastChunk } from "./parser.ts";

export interface ListenerDeps {
  readonly loop: Loop;
  readonly process: Process;
  readonly handle: (request: PeerRequest, response: PeerResponse) => void;
  readonly reports: Reports;
}

/** One connection that another member has dialled. */
export class ServerConnection {
  readonly deps: ListenerDeps;
  readonly end: ByteEnd;
  readonly #parser: HttpParser;
  #request: SimPeerRequest | undefined;
  #response: SimPeerResponse | undefined;
  #isGone = false;

  constructor(deps: ListenerDeps, end: ByteEnd) {
    this.deps = deps;
    this.end = end;
    this.#parser = new HttpParser({
      onHead: (head) => this.#asked(head),
      onBody: (bytes) => this.#request!.body(bytes),
      onMessageEnd: () => this.#request!.ended(),
    });
    end.listen({
      onBytes: (bytes) => this.#parser.feed(bytes, () => !this.#isGone),
      onEnd: () => this.gone(new Error("aborted")),
      onDrain: () => this.#response?.watcher?.onDrain(),
      onClosed: (error) => this.gone(error),
    });
  }

  /** Cleans up a closed or abandoned connection. */
  gone(error: Error): void {
    if (this.#isGone) return;
    this.#isGone = true;
    this.#request?.broke(error);
    this.#response?.closed();
    this.end.destroy();
  }

  /** Closes the connection if the body is incomplete, or its rest would be parsed as the next request. */
  answered(isLast: boolean): void {
    const request = this.#request!;
    const leave = (): void => {
      if (this.#isGone || (!isLast && request.isWhole)) return;
      this.#isGone = true;
      this.end.endThenDestroy();
    };
    if (isLast) leave();
    else this.deps.loop.after(0, this.deps.process, "answered", leave);
  }

  #asked(head: HttpHead): void {
    this.#request = new SimPeerRequest(head, this.end);
    this.#response = new SimPeerResponse(this, this.#request);
    this.deps.handle(this.#request, this.#response);
  }
}

class SimPeerRequest implements PeerRequest {
  readonly method: string;
  readonly path: string;
  readonly remoteAddress: string;
  readonly #head: HttpHead;
  readonly #end: ByteEnd;
  #events: PeerBodyEvents | undefined;
  isWhole = false;
  #isOver = false;

  constructor(head: HttpHead, end: ByteEnd) {
    [this.method, this.path] = head.start;
    this.remoteAddress = `m${end.peer!.hostIndex}:4711`;
    this.#head = head;
    this.#end = end;
  }

  header(name: string): string {
    return this.#head.header(name);
  }

  read(events: PeerBodyEvents): void {
    this.#events = events;
  }

  pause(): void {
    this.#end.pause();
  }

  resume(): void {
    this.#end.resume();
  }

  // Connection events ---------------------------------------------------------------------------

  body(bytes: Uint8Array): void {
    if (!this.#isOver) this.#events?.onBytes(bytes);
  }

  ended(): void {
    this.isWhole = true;
    if (this.#isOver) return;
    this.#isOver = true;
    this.#events?.onEnd();
  }

  broke(error: Error): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#events?.onError(error);
  }
}

class SimPeerResponse implements PeerResponse {
  readonly #connection: ServerConnection;
  readonly #request: SimPeerRequest;
  #isChunked = false;
  #isLast = false;
  #isOver = false;
  watcher: { onDrain(): void; onClose(): void } | undefined;

  constructor(connection: ServerConnection, request: SimPeerRequest) {
    this.#connection = connection;
    this.#request = request;
  }

  head(status: number, headers: HeaderFields): void {
    this.#isLast = headers["Connection"] === "close";
    this.#isChunked = status !== 204 && headers["Content-Length"] === undefined;
    const framing = this.#isChunked ? { "Transfer-Encoding": "chunked" } : {};
    this.#connection.end.write(headBytes(`HTTP/1.1 ${status} -`, { ...headers, ...framing }));
  }

  write(bytes: Uint8Array): boolean {
    const { end } = this.#connection;
    if (!this.#isChunked) return end.write(bytes);
    end.write(chunkHead(bytes.length));
    end.write(bytes);
    return end.write(chunkEnd);
  }

  end(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    if (this.#isChunked) this.#connection.end.write(lastChunk);
    this.#connection.answered(this.#isLast);
    this.#emitClose();
  }

  abort(): void {
    this.#isOver = true;
    this.#connection.gone(new Error("aborted"));
    this.#emitClose();
  }

  watch(events: { onDrain(): void; onClose(): void }): void {
    this.watcher = events;
  }

  /** Called when the peer closes the connection. */
  closed(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    const { watcher } = this;
    if (watcher === undefined) return;
    this.#connection.deps.reports.during(this.#request.path, () => watcher.onClose());
  }

  /** Calls `onClose` asynchronously, also after a normal end. */
  #emitClose(): void {
    const { loop, process } = this.#connection.deps;
    if (this.watcher !== undefined) {
      loop.after(0, process, "closed", () => this.watcher!.onClose());
    }
  }
}
