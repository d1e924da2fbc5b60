// client/wire: raw calls to an etcd cluster, with clientv3's retry rules. A read is retried until its
// deadline. A write is retried only if no server can have seen it. Calls go round-robin to reachable
// endpoints, and tokens are renewed. With `failover`, members that cannot serve are found and avoided.
// Each call ends exactly once, even after an abort. This module keeps no state of keys, watches or leases.
export { openEnd, prefixEnd } from "../../base/index.ts";
export { after } from "../../io/grpc-client/index.ts";
export { abortable, abortScope, onAbort, sleep, timeoutError } from "./abort.ts";
export type { AttemptFailure, WireCallOptions } from "./attempts.ts";
export { notify } from "./notify.ts";
export {
  abortedError,
  CallError,
  closedError,
  connectionFailureOf,
  HandshakeError,
  isClosed,
} from "./call-error.ts";
export { Wire, type WireOptions } from "./wire.ts";
export { compactedAfter } from "./compaction.ts";
export type { Login } from "./credentials.ts";
export { exponentialBackoffMs, hashTimeoutMs, isInterrupted, isStaleToken } from "./retry.ts";
export { type Cancel, type ClientHost, type Connection, type Host, unref } from "./host.ts";
export { methods, type UnaryMethod } from "./methods.ts";
export type { Reader, WireStream } from "./stream.ts";
export type { ConnectionState, EndpointStatus } from "./subchannel.ts";
export { isSimpleToken } from "./token-check.ts";
