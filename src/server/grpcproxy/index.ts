// server/grpcproxy: `etcd grpc-proxy start`, one address in front of a cluster. Equal watchers share one
// watcher on a member, and renewals of one lease share one renewal. Serializable reads are cached. A member
// checks every client's permissions. Other calls pass unchanged, with their errors, deadlines and
// back-pressure. A call passes the cache, leasing, the namespace and ordering, in that order.
export { runGrpcProxy } from "./command.ts";
