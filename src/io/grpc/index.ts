// io/grpc: a gRPC server on io/http2, with framing, status, metadata, deadlines and all four kinds of
// calls. Behaviour and texts match grpc-go, which etcd's clients expect. A handler sees only whole
// messages, and gets no callback after its call ends. Slow clients cause back-pressure. This module knows
// no service and never compresses answers.
export type { CallStats, SlowCalls } from "./call-host.ts";
export { unknownMethod as unknownMethodStatus } from "./call-head.ts";
export { parseTimeout } from "./timeout.ts";
export { InProcessCall } from "./in-process-call.ts";
export type { Metadata } from "./metadata.ts";
export type {
  CallUsage,
  CancelReason,
  MethodHandler,
  Peer,
  RequestSink,
  ServerCall,
} from "./method.ts";
export { MethodCounts } from "./method-counts.ts";
export { GrpcServer, type GrpcServerOptions, type GrpcStats } from "./server.ts";
export type { Status } from "./status.ts";
export { abandonedStatus, EndListeners, okStatus, whenCancelled } from "./call-end.ts";
export type { EndListener } from "./method.ts";
