// client/wire: raw calls to an etcd cluster, with clientv3's retry rules. A read is retried until its
// deadline. A write is retried only if no server can have seen it. Calls go round-robin to reachable
// endpoints, and tokens are renewed. Each call ends exactly once, even after an abort. This module knows
// nothing of keys, watches or leases.
export { openEnd, prefixEnd } from "../../base/index.ts";
export type { AttemptFailure, WireCallOptions } from "./attempts.ts";
export { abortedError, CallError, closedError, isClosed } from "./call-error.ts";
export type { Cancel, ClientHost, Connection } from "./host.ts";
export { type Method, methods, type StreamMethod, type UnaryMethod } from "./methods.ts";
export type { WireStream } from "./stream.ts";
export { Wire, type WireOptions } from "./wire.ts";
