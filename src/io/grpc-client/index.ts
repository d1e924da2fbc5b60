// io/grpc-client: gRPC calls over one HTTP/2 connection at a time, by TCP, TLS or a unix socket.
// Messages are opaque bytes of limited size. Each call ends exactly once, with a status. Optional
// keepalive detects a silent server. Calls are never retried or compressed.
export { type CallEvents, type CallRequest, type ClientCall, GrpcChannel } from "./channel.ts";
export { type ConnectionOptions, GrpcConnection } from "./connection.ts";
export { dialErrorText, isTlsError } from "./dial-error.ts";
export { type Endpoint, parseEndpoint } from "../../base/index.ts";
export type { CallStatus } from "./status.ts";
export type { PacedCall, Pacer } from "./stream-call.ts";
export { after, nowMs } from "./timers.ts";
export { callUnary } from "./unary.ts";
