// A gRPC connection that counts the bytes of answers instead of keeping them, for floods.
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from "node:http2";
import { createConnection, type Socket } from "node:net";
import { encodeUtf8, prefixEnd } from "../../src/base/index.ts";
import {
  encodePutRequest,
  encodeRangeRequest,
  makePutRequest,
  makeRangeRequest,
  type RangeRequest,
} from "../../src/core/proto/index.ts";
import { envelope } from "../integration/http2/raw-client.ts";

export const MiB = 1024 * 1024;

export interface Answer {
  /** The gRPC status, or -1 if the stream ended without one. */
  readonly code: number;
  readonly message: string;
  readonly bytes: number;
}

export class Connection {
  readonly #socket: Socket;
  readonly #session: ClientHttp2Session;
  readonly #metadata: Readonly<Record<string, string>>;

  constructor(endpoint: string, metadata: Readonly<Record<string, string>> = {}) {
    this.#metadata = metadata;
    const url = new URL(`http://${endpoint}`);
    this.#socket = createConnection(Number(url.port), url.hostname);
    this.#session = connect(url, {
      createConnection: () => this.#socket,
      maxSessionMemory: 4096,
      settings: { initialWindowSize: 256 * 1024 },
    });
    this.#session.on("connect", () => this.#session.setLocalWindowSize(1024 * MiB));
    this.#session.on("error", () => this.#session.destroy());
  }

  /** Sends one request. The stream stays unread until somebody reads it. */
  open(path: string, request: Uint8Array, { isLast = true } = {}): ClientHttp2Stream {
    const stream = this.#session.request({
      ":method": "POST",
      ":path": `/etcdserverpb.${path}`,
      "content-type": "application/grpc",
      ...this.#metadata,
    });
    stream.on("error", () => stream.destroy());
    stream[isLast ? "end" : "write"](envelope(request));
    return stream;
  }

  call(path: string, request: Uint8Array): Promise<Answer> {
    return answerOf(this.open(path, request));
  }

  /** Creates so many watchers on one stream, and reads it to its end. */
  watch(request: Uint8Array, count: number): Promise<Answer> {
    const stream = this.open("Watch/Watch", request, { isLast: false });
    for (let at = 1; at < count; at++) stream.write(envelope(request));
    return answerOf(stream);
  }

  put(key: string, value: Uint8Array): Promise<Answer> {
    return this.call("KV/Put", encodePutRequest(makePutRequest({ key: encodeUtf8(key), value })));
  }

  /** Cancels all calls at once. The session would reset them one by one, each admitting the next. */
  [Symbol.dispose](): void {
    this.#socket.destroy();
    this.#session.destroy();
  }
}

/** Reads a stream to its end. */
export function answerOf(stream: ClientHttp2Stream): Promise<Answer> {
  const answer = { code: -1, message: "", bytes: 0 };
  const readStatus = (fields: Record<string, unknown>): void => {
    answer.code = Number(fields["grpc-status"] ?? -1);
    answer.message = decodeURIComponent((fields["grpc-message"] as string | undefined) ?? "");
  };
  stream.on("response", readStatus).on("trailers", readStatus);
  stream.on("data", (chunk: Buffer) => (answer.bytes += chunk.length));
  return new Promise((resolve) => stream.on("close", () => resolve(answer)));
}

export function prefixRange(prefix: string, more: Partial<RangeRequest> = {}): RangeRequest {
  const key = encodeUtf8(prefix);
  return makeRangeRequest({ key, rangeEnd: prefixEnd(key), ...more });
}

export const list = (prefix: string, more?: Partial<RangeRequest>): Uint8Array =>
  encodeRangeRequest(prefixRange(prefix, more));

export const times = <Result>(count: number, make: (at: number) => Result): Result[] =>
  Array.from({ length: count }, (_, at) => make(at));
