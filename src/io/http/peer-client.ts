// Makes requests to other members with Node's HTTP client.
import type { AgentOptions, ClientRequest, IncomingMessage, RequestOptions } from "node:http";
import { lookup } from "../dns/index.ts";
import { adoptSocket, decryptIntoShared, sendProgressOf } from "../node-internals/index.ts";
import { dialError } from "../x509/index.ts";
import { ChunkReader } from "./chunk-reader.ts";
import type { Caller, Dials } from "./dials.ts";
import { request as httpRequest } from "./node-http.ts";
import { nodeHttps } from "./node-tls.ts";
import { type DialSettings, PeerAgents } from "./peer-agents.ts";
import type {
  PeerAnswerHead,
  PeerCall,
  PeerCallEvents,
  PeerCallRequest,
  PeerDialer,
} from "./peer-exchange.ts";
import { isRetryable } from "./retry.ts";
import { targetOf } from "./target.ts";

export interface PeerClientOptions extends DialSettings {
  /** Called for each call over TLS that fails. */
  readonly onTlsError?: ((host: string, error: Error) => void) | undefined;
  /** The local address to dial from (feature gate SetMemberLocalAddr). */
  readonly localAddress?: string;
}

export class PeerClient implements PeerDialer {
  readonly #options: PeerClientOptions;
  readonly #pooled: PeerAgents;
  readonly #own: PeerAgents;

  constructor(options: PeerClientOptions) {
    this.#options = options;
    const settings: AgentOptions & { noDelay: boolean } = {
      keepAlive: true,
      // An idle connection must close before the server closes it.
      timeout: 240_000,
      maxFreeSockets: 1_024,
      noDelay: true,
    };
    this.#pooled = new PeerAgents(settings, options);
    // An agent without keep-alive: an old stream's connection must never serve the next stream.
    const once = { keepAlive: false, noDelay: true };
    this.#own = new PeerAgents(once, options);
  }

  open(request: PeerCallRequest, events: PeerCallEvents): PeerCall {
    const agents = request.connection === "own" ? this.#own : this.#pooled;
    const target = targetOf(request.url);
    const options: RequestOptions = {
      method: request.method,
      headers: headersOf(request),
      ...target.options,
      lookup,
      ...(this.#options.localAddress !== undefined && { localAddress: this.#options.localAddress }),
      agent: agents.agent(target.isTls),
    };
    const report = (error: Error): void => this.#options.onTlsError?.(options.host!, error);
    const start = (): ClientRequest =>
      target.isTls ? nodeHttps().request(options).on("error", report) : httpRequest(options);
    return new NodePeerCall(start, request, events, agents.dialsTo(options));
  }

  close(): void {
    this.#pooled.destroy();
    this.#own.destroy();
  }
}

class NodePeerCall implements PeerCall {
  readonly #start: () => ClientRequest;
  readonly #asked: PeerCallRequest;
  readonly #body: Uint8Array | undefined;
  readonly #events: PeerCallEvents;
  readonly #dials: Dials | undefined;
  readonly #caller: Caller;
  /** Undefined until the request begins, and if Node refused to create it. */
  #request: ClientRequest | undefined;
  #isOver = false;
  #isRetry = false;

  constructor(
    start: () => ClientRequest,
    request: PeerCallRequest,
    events: PeerCallEvents,
    dials: Dials | undefined,
  ) {
    const { body } = request;
    const isWhole = typeof body !== "number";
    this.#start = start;
    this.#asked = request;
    this.#body = isWhole ? body : undefined;
    this.#events = events;
    this.#dials = dials;
    this.#caller = {
      begin: () => {
        this.#begin();
        if (isWhole) this.#request?.end(this.#body);
      },
      waits: isWhole,
    };
    if (dials === undefined) this.#caller.begin();
    else dials.enter(this.#caller);
  }

  write(bytes: Uint8Array): boolean {
    return this.#isOver || this.#request?.write(bytes) !== false;
  }

  end(): void {
    if (!this.#isOver) this.#request?.end();
  }

  sendProgress(): number {
    const socket = this.#request?.socket ?? null;
    return socket === null ? 0 : sendProgressOf(socket);
  }

  abort(): void {
    this.#isOver = true;
    this.#request?.destroy();
    this.#dials?.giveUp(this.#caller);
  }

  #begin(): void {
    let request: ClientRequest;
    try {
      request = this.#start();
    } catch (error) {
      // Node throws for an invalid port or header. Report that as a failed call, not as an exception.
      queueMicrotask(() => {
        this.#dials?.leave(this.#caller);
        this.#fail(error as Error);
      });
      return;
    }
    this.#request = request;
    const isStream = this.#asked.connection === "own" && this.#asked.body === undefined;
    const direct = isStream ? new DirectBody(request) : undefined;
    request.on("response", (response) => this.#answered(response, direct));
    request.on("drain", () => {
      if (!this.#isOver) this.#events.onDrain();
    });
    request.on("error", (error) => this.#broke(error));
    // The connection returns to the pool right after this event.
    request.on("close", () => {
      if (this.#request === request) queueMicrotask(() => this.#dials?.leave(this.#caller));
    });
  }

  #answered(response: IncomingMessage, direct: DirectBody | undefined): void {
    if (this.#isOver) return;
    const body: BodyEvents = {
      onError: (error) => this.#fail(error),
      onBytes: (bytes) => {
        if (!this.#isOver) this.#events.onBytes(bytes);
      },
      onEnd: () => {
        if (this.#isOver) return;
        this.#isOver = true;
        // If the response came before the whole body was sent, the connection cannot be reused.
        if (this.#request?.writableFinished === false) this.#request.destroy();
        this.#events.onEnd();
      },
    };
    response.on("error", body.onError);
    this.#events.onHead(headOf(response));
    if (direct?.read(response, body) !== true)
      response.on("data", body.onBytes).on("end", body.onEnd);
  }

  #broke(error: Error): void {
    if (this.#isOver) return;
    const { code } = error as NodeJS.ErrnoException;
    if (!this.#isRetry && this.#request?.reusedSocket && isRetryable(this.#asked, code)) {
      this.#isRetry = true;
      this.#begin();
      this.#request?.end(this.#body);
      return;
    }
    this.#fail(error);
  }

  #fail(error: Error): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#request?.destroy();
    this.#events.onError(dialError(error));
  }
}

function headOf(response: IncomingMessage): PeerAnswerHead {
  const { socket } = response;
  return {
    status: response.statusCode ?? 0,
    closeConnection: () => void socket.destroy(),
    header: (name) => {
      const value = response.headers[name.toLowerCase()];
      return Array.isArray(value) ? value.join(",") : (value ?? "");
    },
  };
}

function headersOf(request: PeerCallRequest): Record<string, string | number> {
  const { body } = request;
  if (body === undefined) return { ...request.headers };
  return {
    ...request.headers,
    "Content-Length": typeof body === "number" ? body : body.length,
  };
}

type BodyEvents = Pick<PeerCallEvents, "onBytes" | "onEnd" | "onError">;

const headEnd = "\r\n\r\n";

/**
 * Reads the body of a peer's stream from its socket, once Node's client has read the head
 * (docs/adr/0030-short-paths.md).
 */
class DirectBody {
  #firstRead: Buffer | undefined;

  /** The request must have a connection of its own, and no body. */
  constructor(request: ClientRequest) {
    request.once("socket", (socket) => {
      socket.prependOnceListener("data", (bytes: Buffer) => (this.#firstRead = bytes));
    });
  }

  /** Returns false if the body is left to Node, as for any unusual response. */
  read({ socket, headers }: IncomingMessage, events: BodyEvents): boolean {
    const first = this.#firstRead;
    const isOrdinary = first?.indexOf("HTTP/1.1 200 ") === 0 && first.includes(headEnd);
    if (!isOrdinary || headers["transfer-encoding"] !== "chunked") return false;
    const chunks = new ChunkReader(events.onBytes);
    const push = (bytes: Uint8Array, length: number): void => {
      const outcome = chunks.push(bytes, length);
      if (outcome === undefined) return;
      if (outcome === "ended") events.onEnd();
      else events.onError(new Error("malformed chunked encoding"));
      socket.destroy();
    };
    const adopted = adoptSocket(socket, push);
    if (adopted !== undefined) {
      // The request and the agent still refer to the old socket. Node reports its close as an
      // aborted response.
      socket.once("close", () => adopted.destroy());
      adopted.once("close", () => socket.destroy());
      adopted.on("error", events.onError);
    } else if (!decryptIntoShared(socket, push)) return false;
    const rest = first.subarray(first.indexOf(headEnd) + headEnd.length);
    push(rest, rest.length);
    return true;
  }
}
