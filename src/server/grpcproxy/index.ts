// server/grpcproxy: `etcd grpc-proxy start`, which serves one address in front of a cluster.
//
// Identical watchers share one watcher on a member, and renewals of the same lease are merged.
// Serializable reads are cached. Every client's permissions are checked by a member. Other calls
// are forwarded unchanged, with their errors, deadlines and back-pressure. A call passes through
// the cache, leasing, the namespace and ordering, in that order.
export { runGrpcProxy } from "./command.ts";
