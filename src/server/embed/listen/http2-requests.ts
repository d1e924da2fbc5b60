// Serves plain HTTP requests to clients that chose HTTP/2 over TLS. Without TLS, HTTP/2 carries only
// gRPC, as in etcd.
import type { Duplex } from "node:stream";
import { nodeClock } from "../../../io/host/node/index.ts";
import {
  type MuxOptions,
  type RequestListener,
  withNormalizedRequests,
} from "../../../io/http/index.ts";
import {
  type ConnectionHost,
  defaultConnectionOptions,
  Http2Server,
  requestStreams,
} from "../../../io/http2/index.ts";

type OpenStream = ConnectionHost["openStream"];

export class Http2Requests {
  readonly #listener: RequestListener;
  readonly #server = new Http2Server(
    (connection, ...request) => (connection.owner as OpenStream)(connection, ...request),
    defaultConnectionOptions,
    nodeClock,
  );

  constructor(listener: RequestListener) {
    this.#listener = withNormalizedRequests(listener);
  }

  /** Serves a connection that carries only plain HTTP requests. */
  readonly accept: NonNullable<MuxOptions["onHttp2"]> = (stream, _peer, first) => {
    const listener = this.listenerFor(stream);
    if (listener === undefined) return void stream.destroy();
    this.#server.accept(stream, requestStreams(listener, stream), first).disablePingPolicy();
  };

  /** The listener for plain requests on a gRPC connection; undefined without TLS. */
  listenerFor(stream: Duplex): RequestListener | undefined {
    return "encrypted" in stream ? this.#listener : undefined;
  }

  drain(): Promise<void> {
    return this.#server.drain(Infinity);
  }

  close(): void {
    this.#server.close();
  }
}
