// server/grpcproxy: `etcd grpc-proxy start`, one address in front of a cluster. Requests, answers,
// errors, deadlines and back-pressure pass unchanged, but for the keys of a namespace.
// After a member is lost, the next call goes to
// another. The proxy does not cache or coalesce watches and leases, and refuses the flags for that by
// name.
export { runGrpcProxy } from "./command.ts";
export { type GrpcProxyOptions } from "./grpc-proxy.ts";
