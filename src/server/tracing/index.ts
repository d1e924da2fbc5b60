// server/tracing: records calls as OpenTelemetry spans, and sends them to a collector by OTLP over
// gRPC (embed/config_tracing.go, v3rpc/grpc.go). Names and attributes match etcd's. It is loaded
// only with --enable-distributed-tracing, and leaves calls that are not sampled untouched.
export { CallTracing, type TracingOptions } from "./call-tracing.ts";
