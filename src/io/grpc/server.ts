import type { ByteAccount } from "../byte-account/index.ts";
import type { Clock } from "../host/index.ts";
import {
  concurrentStreamsMax,
  type ConnectionOptions,
  defaultConnectionOptions,
  type DuplexStream,
  Http2Server,
  type Http2Stats,
  type RequestListener,
  requestStreams,
} from "../http2/index.ts";
import type { CallCounts, CallHost, ConnectionState, Gunzip, SlowCalls } from "./call-host.ts";
import { DeadlineWheel } from "./deadline-wheel.ts";
import { KeptRequests } from "./kept-requests.ts";
import { isCall } from "./call-head.ts";
import type { MethodHandler, Peer, ServerCall } from "./method.ts";
import type { MethodCounts } from "./method-counts.ts";
import { GrpcCall } from "./server-call.ts";
import type { Status } from "./status.ts";

export interface GrpcServerOptions {
  /** By path, `/package.Service/Method`. */
  readonly methods: ReadonlyMap<string, MethodHandler>;
  /** Counters by path. Only listed methods are counted. */
  readonly methodCounts?: ReadonlyMap<string, MethodCounts>;
  /** The size limit of a request message. etcd uses --max-request-bytes plus 512 KiB. */
  readonly maxReceiveBytes: number;
  readonly clock: Clock;
  /**
   * The limit on concurrent streams per connection. If it is 0, missing or too high, the built-in
   * maximum (`concurrentStreamsMax`) applies.
   */
  readonly maxConcurrentStreams?: number;
  /** Timeouts, keepalive and protocol limits, where they differ from the defaults. */
  readonly connection?: Partial<ConnectionOptions>;
  /**
   * Decompresses requests. Without it, they are rejected as by a grpc-go server that has no
   * compressor.
   */
  readonly gunzip?: Gunzip;
  /**
   * Runs before each handler, and may refuse the call. For a unary call, it runs when the request is
   * complete.
   */
  readonly intercept?: (call: ServerCall) => Status | undefined;
  readonly slowCalls?: SlowCalls;
  /** Called when a handler has thrown. The call has already failed with Internal. */
  readonly onFault?: (call: ServerCall, error: unknown) => void;
  /** Bounds the memory of all calls. By default the server has one of its own. */
  readonly account?: ByteAccount;
  /**
   * Whether a method's calls finish on their own. Only the requests of such calls are charged to
   * `account`, and copied for the log of slow calls. Other calls, such as Lock, may wait for days,
   * and would tie up that memory for as long.
   */
  readonly isShortLived?: (path: string) => boolean;
}

export interface GrpcStats extends Http2Stats, Readonly<CallCounts> {}

/** gRPC over HTTP/2 on any duplex streams, with grpc-go's behaviour and texts. */
export class GrpcServer {
  readonly #http2: Http2Server;
  readonly #counts: CallCounts = {
    callsStarted: 0,
    messageBytesReceived: 0,
    messageBytesSent: 0,
  };

  constructor(options: GrpcServerOptions) {
    const host = this.#makeHost(options);
    const streams = options.maxConcurrentStreams || concurrentStreamsMax;
    const connection = {
      ...defaultConnectionOptions,
      ...options.connection,
      maxConcurrentStreams: Math.min(streams, concurrentStreamsMax),
    };
    this.#http2 = new Http2Server(
      (from, id, head, isEnd) => {
        const { openOther } = from.owner as ConnectionState;
        // Requests with identical headers share one `head` object, and `GrpcCall` caches its parse
        // in `memo`. A head that has one is therefore gRPC, and need not be checked again.
        if (openOther !== undefined && head.memo === undefined && !isCall(head)) {
          return openOther(from, id, head, isEnd);
        }
        return new GrpcCall(host, from, id, head, isEnd);
      },
      connection,
      options.clock,
      options.account,
    );
  }

  /**
   * Serves a client; `first` are bytes already read from the stream. With `others`, the connection also
   * serves plain HTTP, as etcd does over TLS. The keepalive policy then does not apply.
   */
  accept(duplex: DuplexStream, peer: Peer, first?: Uint8Array, others?: RequestListener): void {
    const openOther = others && requestStreams(others, duplex);
    const state: ConnectionState = { peer, openOther };
    const connection = this.#http2.accept(duplex, state, first);
    if (openOther !== undefined) connection.disablePingPolicy();
  }

  /**
   * Sends GOAWAY on the `count` oldest connections that are not draining yet. A shutdown calls this
   * repeatedly, so that its clients do not all reconnect at the same moment.
   */
  drainSome(count: number): void {
    this.#http2.drainSome(count);
  }

  /**
   * Stops accepting new calls, and lets running ones finish. Those that remain after `graceMs` are
   * aborted.
   */
  drain(graceMs: number): Promise<void> {
    return this.#http2.drain(graceMs);
  }

  /** Ends every connection at once. */
  close(): void {
    this.#http2.close();
  }

  /** Writes the pending responses now, instead of after this round of the event loop. */
  flush(): void {
    this.#http2.flush();
  }

  /**
   * Whether a large request or response has made progress recently, which a shutdown waits for.
   * Progress is detected by comparing byte counts with earlier samples, so call this repeatedly.
   */
  isTransferring(): boolean {
    return this.#http2.isTransferring();
  }

  get stats(): GrpcStats {
    return { ...this.#http2.stats, ...this.#counts };
  }

  #makeHost(options: GrpcServerOptions): CallHost {
    return {
      methods: options.methods,
      methodCounts: options.methodCounts,
      maxReceiveBytes: options.maxReceiveBytes,
      deadlines: new DeadlineWheel(options.clock),
      counts: this.#counts,
      gunzip: options.gunzip,
      intercept: options.intercept,
      slowCalls: options.slowCalls,
      kept: new KeptRequests(),
      nowMs: () => options.clock.nowMs(),
      onFault: options.onFault ?? (() => {}),
      isShortLived: options.isShortLived ?? (() => false),
    };
  }
}
