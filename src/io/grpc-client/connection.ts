// One connection to one endpoint, for any number of calls at a time.
import type { Socket } from "node:net";
import { Code } from "../../core/errors/index.ts";
import type { ClientTls } from "../http/index.ts";
import { ClientConnection, recycleChunks, RequestFields } from "../http2/client/index.ts";
import { dialError } from "../x509/index.ts";
import { dial, type DialOptions } from "./dial.ts";
import type { Endpoint } from "../../base/index.ts";
import { type CallEvents, type CallRequest, type ClientCall, StreamCall } from "./stream-call.ts";
import { after, nowMs, timeoutText } from "./timers.ts";
import { keepAlive, type Keepalive, type KeepaliveTimes } from "./keepalive.ts";

export interface ConnectionOptions extends Pick<DialOptions, "signal" | "firstAddress"> {
  /** Used for endpoints that require or allow TLS. */
  readonly tls?: ClientTls | undefined;
  /** Used without `tls` where an endpoint demands TLS. Without both, Node's own roots are trusted. */
  readonly loadDefaultTls?: (() => Promise<ClientTls>) | undefined;
  /** Time limit for the server's first frame. */
  readonly dialTimeoutMs: number;
  readonly keepalive?: KeepaliveTimes | undefined;
  /** Called when the server ends the connection for too many pings. */
  readonly onTooManyPings?: (() => void) | undefined;
  /** The size limit for one response message. */
  readonly receiveBytesMax: number;
  /** The initial flow-control window of a call, in bytes. Default: 1 MiB. */
  readonly firstWindowBytes?: number | undefined;
}

/** The GOAWAY text of a server that gets too many pings. */
const tooManyPings = "too_many_pings";
const noMetadata = {};

export class GrpcConnection {
  readonly endpoint: Endpoint;
  /** Called once, when the connection stops accepting new calls. */
  onLeave: () => void = () => {};
  readonly #http2: ClientConnection;
  readonly #receiveBytesMax: number;
  #socket: Socket | undefined;
  #keepalive: Keepalive | undefined;
  #isTls = false;
  #received = 0;
  #receivedMs = -Infinity;
  #isQueued = false;
  readonly #onWritten = (): void => this.#written();
  readonly #onFlush = (): void => this.#flush();
  #writes = 0;
  /** Buffers of a write that the socket has not finished. */
  #blocked: readonly Buffer[] | undefined;
  #isHeld = true;
  #opened: (() => void) | undefined;
  /** Encoded request headers, by metadata object and path. */
  readonly #fields = new WeakMap<object, Map<string, RequestFields>>();

  private constructor(endpoint: Endpoint, options: ConnectionOptions) {
    this.endpoint = endpoint;
    this.#receiveBytesMax = options.receiveBytesMax;
    this.#http2 = new ClientConnection(
      {
        wake: () => this.#wake(),
        onOpen: () => this.#opened?.(),
        onLeave: (reason) => {
          if (reason === tooManyPings) options.onTooManyPings?.();
          this.onLeave();
          this.#wake();
        },
      },
      { nowMs, firstWindowBytes: options.firstWindowBytes },
    );
  }

  /** Rejects with the socket's own error. */
  static async open(endpoint: Endpoint, options: ConnectionOptions): Promise<GrpcConnection> {
    const { loadDefaultTls, dialTimeoutMs: timeoutMs, keepalive, signal, firstAddress } = options;
    const tls =
      options.tls ?? (endpoint.security === "required" ? await loadDefaultTls?.() : undefined);
    const connection = new GrpcConnection(endpoint, options);
    const untilMs = nowMs() + timeoutMs;
    const onBytes = (bytes: Uint8Array, length: number): void => {
      connection.#received++;
      connection.#receivedMs = nowMs();
      if (!connection.#http2.receive(bytes, length)) connection.#socket?.destroy();
    };
    const socket = await dial(endpoint, { tls, timeoutMs, signal, firstAddress }, onBytes);
    await connection.#greet(socket, untilMs - nowMs());
    if (keepalive !== undefined) connection.#keepAlive(socket, keepalive);
    connection.#hold();
    return connection;
  }

  get isUsable(): boolean {
    return this.#http2.isUsable;
  }

  get openCalls(): number {
    return this.#http2.streams;
  }

  /** The time since bytes last arrived. */
  get quietMs(): number {
    return nowMs() - this.#receivedMs;
  }

  /** Starts a call. No event fires before this returns. */
  open(request: CallRequest, events: CallEvents): ClientCall {
    const bytesMax = Math.min(this.#receiveBytesMax, request.receiveBytesMax ?? Infinity);
    const call = new StreamCall(this.#http2, bytesMax, events);
    if (!this.isUsable) {
      call.isOver = true;
      const message = "the connection is closing";
      queueMicrotask(() => call.fail({ code: Code.Unavailable, message, wasNotSent: true }));
      return call;
    }
    const { timeoutMs } = request;
    call.pacer = request.pacer;
    const fields = this.#fieldsOf(request);
    if (timeoutMs === undefined) this.#http2.open(call, fields);
    else {
      call.deadlineMs = nowMs() + timeoutMs;
      this.#http2.open(call, fields, ["grpc-timeout", timeoutText(timeoutMs)]);
    }
    this.#keepalive?.callBegan();
    return call;
  }

  /** Accepts no more calls. Running ones finish. */
  retire(): void {
    this.#http2.leave("retired");
  }

  /** Closes the connection and ends its running calls. */
  close(): void {
    this.#http2.close("the connection was closed");
    this.#socket?.destroy();
  }

  /** Waits for the server's first HTTP/2 frame. An open port alone could belong to any program. */
  #greet(socket: Socket, timeoutMs: number): Promise<void> {
    this.#socket = socket;
    this.#isTls = "encrypted" in socket;
    return new Promise((resolve, reject) => {
      const late = new Error("timed out waiting for server handshake");
      const cancelTimer = after(timeoutMs, () => socket.destroy(late));
      let lost = "EOF";
      let cause: Error | undefined;
      socket.on("error", (error) => ([lost, cause] = [readErrorText(error), error]));
      socket.on("close", () => {
        cancelTimer();
        this.#http2.close(lost);
        reject(new Error(`error reading server preface: ${lost}`, { cause }));
      });
      this.#opened = () => {
        cancelTimer();
        resolve();
      };
      this.#wake();
    });
  }

  #keepAlive(socket: Socket, times: KeepaliveTimes): void {
    this.#keepalive = keepAlive(times, {
      after: (ms, fn) => after(ms, fn, { ref: false }),
      received: () => this.#received,
      hasCalls: () => this.openCalls > 0,
      ping: () => this.#http2.ping(),
      lost: () => {
        this.#http2.close("keepalive ping failed to receive ACK within timeout");
        socket.destroy();
      },
    });
    socket.once("close", this.#keepalive.cancel);
  }

  /** Batches the frames of one turn of the event loop into one write. */
  #wake(): void {
    if (this.#isQueued) return;
    this.#isQueued = true;
    process.nextTick(this.#onFlush);
  }

  #flush(): void {
    this.#isQueued = false;
    const socket = this.#socket;
    if (socket === undefined || socket.destroyed) return;
    this.#hold();
    if (this.#blocked !== undefined) return;
    const outgoing = this.#http2.take();
    if (outgoing === undefined) {
      // Close the socket ourselves, because an unresponsive peer would never close its side.
      if (!this.isUsable && this.openCalls === 0) socket.destroySoon();
      return;
    }
    const { segments, chunks } = outgoing;
    this.#writes++;
    if (segments.length > 1) socket.cork();
    for (const segment of segments.slice(0, -1)) socket.write(segment);
    socket.write(segments.at(-1)!, this.#onWritten);
    if (segments.length > 1) socket.uncork();
    if (socket.writableLength > 0) this.#blocked = chunks;
    else recycleChunks(chunks);
  }

  #written(): void {
    if (--this.#writes > 0 || this.#blocked === undefined) return;
    recycleChunks(this.#blocked);
    this.#blocked = undefined;
    this.#wake();
  }

  /** Lets the connection keep the process alive only while it has open calls. */
  #hold(): void {
    const isHeld = this.openCalls > 0;
    if (isHeld === this.#isHeld) return;
    this.#isHeld = isHeld;
    if (isHeld) this.#socket?.ref();
    else this.#socket?.unref();
  }

  #fieldsOf({ path, metadata = noMetadata }: CallRequest): RequestFields {
    let byPath = this.#fields.get(metadata);
    if (byPath === undefined) this.#fields.set(metadata, (byPath = new Map()));
    let fields = byPath.get(path);
    if (fields === undefined) {
      fields = requestFields(this.#isTls, this.endpoint.authority, path, metadata);
      byPath.set(path, fields);
    }
    return fields;
  }
}

function requestFields(
  isTls: boolean,
  authority: string,
  path: string,
  metadata: CallRequest["metadata"] = {},
): RequestFields {
  const fields: [string, string][] = [
    [":method", "POST"],
    [":scheme", isTls ? "https" : "http"],
    [":path", path],
    [":authority", authority],
    ["content-type", "application/grpc"],
    ["user-agent", "quorate"],
    ["te", "trailers"],
  ];
  for (const [name, values] of Object.entries(metadata)) {
    for (const value of Array.isArray(values) ? values : [values]) fields.push([name, value]);
  }
  return new RequestFields(fields.map(([name, value]) => ({ name, value, repeats: true })));
}

const readErrorText = (error: NodeJS.ErrnoException): string =>
  error.code === "ECONNRESET" ? "connection reset by peer" : dialError(error).message;
