// client/wire: calls to a cluster of etcd, each by its own messages, as clientv3 makes them.
// It promises that a read is made again until it is answered or its time is over, and a write only when
// no server can have seen it; that calls go to endpoints that can be reached, in turn, with a token
// that is renewed; that each call ends exactly once, also after an abort, and leaves nothing behind.
// It does not know what a key, a watch or a lease is.
export { openEnd, prefixEnd } from "../../base/index.ts";
export type { AttemptFailure, CallOptions } from "./attempts.ts";
export { abortedError, CallError, closedError, isClosed } from "./call-error.ts";
export type { Cancel, ClientHost, Connection } from "./host.ts";
export { type Method, methods, type StreamMethod, type UnaryMethod } from "./methods.ts";
export type { WireStream } from "./stream.ts";
export { Wire, type WireOptions } from "./wire.ts";
