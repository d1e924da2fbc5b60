// io/grpc: a gRPC server on top of io/http2, with framing, status, metadata, deadlines and all four
// kinds of call. Its behaviour and error texts match grpc-go's, which etcd's clients expect. A
// handler sees only whole messages, and gets no callbacks after its call has ended. Slow clients
// cause back-pressure. The module knows no particular service, and never compresses responses.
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
