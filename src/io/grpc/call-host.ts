import type { ConnectionHost } from "../http2/index.ts";
import type { DeadlineWheel } from "./deadline-wheel.ts";
import type { KeptRequests } from "./kept-requests.ts";
import type { MethodHandler, Peer, ServerCall } from "./method.ts";
import type { MethodCounts } from "./method-counts.ts";
import type { Status } from "./status.ts";

/** Plain counters; read at each scrape. */
export interface CallCounts {
  callsStarted: number;
  /** Message bytes, without prefixes and frames (etcd_network_client_grpc_*_bytes_total). */
  messageBytesReceived: number;
  messageBytesSent: number;
}

/** Receives reports of slow unary calls. */
export interface SlowCalls {
  /** A call that takes this long is slow. */
  readonly thresholdMs: number;
  report(call: ServerCall, stats: CallStats): void;
}

export interface CallStats {
  readonly tookMs: number;
  readonly requestBytes: number;
  /** -1 for a call that ended with an error. */
  readonly responseBytes: number;
  /** Borrowed. Undefined when it is longer than KeptRequests keeps. */
  readonly request: Uint8Array | undefined;
  /** The first and last bytes of the response. Undefined after an error. */
  readonly response: { readonly head: Uint8Array; readonly tail: Uint8Array } | undefined;
}

/** Uncompresses at most `bytesMax` bytes, or says why it cannot. */
export type Gunzip = (
  bytes: Uint8Array,
  bytesMax: number,
) => Uint8Array | "cut short" | "no gzip header" | "too large" | "damaged";

/** What the calls of one connection share. */
export interface ConnectionState {
  readonly peer: Peer;
  /** Opens the stream of a request that is not gRPC. If it is undefined, such requests are refused. */
  readonly openOther: ConnectionHost["openStream"] | undefined;
}

/** What a call needs from its server. */
export interface CallHost {
  readonly methods: ReadonlyMap<string, MethodHandler>;
  readonly methodCounts: ReadonlyMap<string, MethodCounts> | undefined;
  readonly maxReceiveBytes: number;
  readonly deadlines: DeadlineWheel;
  readonly counts: CallCounts;
  readonly gunzip: Gunzip | undefined;
  readonly intercept: ((call: ServerCall) => Status | undefined) | undefined;
  readonly slowCalls: SlowCalls | undefined;
  readonly kept: KeptRequests;
  nowMs(): number;
  onFault(call: ServerCall, error: unknown): void;
  readonly isShortLived: (path: string) => boolean;
}
