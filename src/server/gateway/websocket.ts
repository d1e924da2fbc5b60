// A call over WebSocket, as in etcd's wsproxy. Each incoming message is a piece of the request
// body, and each line of the response is sent as a message.
import {
  type IncomingMessage,
  remoteAddressOf,
  sendProgressOf,
  type UpgradeStream,
  WebSocketConnection,
  type WebSocketOptions,
} from "../../io/http/index.ts";
import type { BodyEvents, Exchange, HeaderFields } from "./exchange.ts";
import type { Gateway } from "./gateway.ts";
import type { Headers } from "./header-metadata.ts";

const newline = new Uint8Array([0x0a]);

/** Performs the handshake and serves one call. A request that is not a WebSocket is refused. */
export function serveWebSocket(
  gateway: Gateway,
  path: string,
  request: IncomingMessage,
  stream: UpgradeStream,
  first: Uint8Array,
): void {
  const isBearer = request.headers["sec-websocket-protocol"]?.startsWith("Bearer") === true;
  const options: WebSocketOptions = {
    messageBytesMax: gateway.bodyBytesMax,
    protocol: isBearer ? "Bearer" : undefined,
  };
  const socket = WebSocketConnection.accept(request, stream, options);
  if (socket === undefined) return;
  const exchange = new WebSocketExchange(request, socket);
  gateway.serve("POST", path, exchange);
  exchange.start(first, options);
}

/** The token comes as a sub-protocol or a cookie, because browsers set no other header. */
function headersOf({ headers }: IncomingMessage): Headers {
  const { origin, referer, cookie, host } = headers;
  const token = /(?:^|;\s*)token=([^;]*)/.exec(cookie ?? "")?.[1];
  const [, protocol] = (headers["sec-websocket-protocol"] ?? "").split("Bearer,");
  const authorization = token ?? protocol?.trim();
  return {
    origin,
    referer,
    host,
    authorization: authorization === undefined ? undefined : `Bearer ${authorization}`,
  };
}

class WebSocketExchange implements Exchange {
  readonly headers: Headers;
  readonly remoteAddress: string;
  readonly isEndless = true;
  onDrain: (() => void) | undefined = undefined;
  onGone: (() => void) | undefined = undefined;
  readonly #socket: WebSocketConnection;
  readonly #stream: UpgradeStream;
  #events: BodyEvents | undefined;

  constructor(request: IncomingMessage, socket: WebSocketConnection) {
    this.headers = headersOf(request);
    this.remoteAddress = remoteAddressOf(request.socket);
    this.#socket = socket;
    this.#stream = request.socket;
  }

  start(first: Uint8Array, options: WebSocketOptions): void {
    const events = {
      message: (bytes: Uint8Array): void => {
        // Add a line break after every message, so that a method with a single request sees where
        // it ends.
        this.#events?.bytes(bytes);
        this.#events?.bytes(newline);
      },
      partial: (bytes: number) => this.#events?.partial(bytes),
      drain: () => this.onDrain?.(),
      close: () => {
        this.#events?.end();
        this.onGone?.();
      },
    };
    this.#socket.start(events, first, options);
  }

  get waitingBytes(): number {
    return this.#socket.waitingBytes;
  }

  get sendProgress(): number {
    return sendProgressOf(this.#stream);
  }

  read(events: BodyEvents): void {
    this.#events = events;
  }

  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }

  answer(_status: number, _fields: HeaderFields, json: string): void {
    this.line(json);
    this.finish();
  }

  begin(): void {}

  line(json: string): void {
    this.#socket.send(json.trimEnd());
  }

  beginParts(jsonBytes: number): void {
    this.#socket.beginText(jsonBytes);
  }

  part(json: Uint8Array): void {
    this.#socket.sendPart(json);
  }

  endParts(): void {}

  finish(): void {
    this.#socket.close();
  }

  abort(): void {
    this.#socket.destroy();
  }
}
