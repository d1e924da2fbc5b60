// server/rpc/concurrency: the Lock and Election services (v3lockpb and v3electionpb). A lock or an
// election is a queue of keys, one for each session. The services have no state of their own: they
// call the KV, Lease and Watch services with their client's metadata.
export { electionHandlers } from "./election.ts";
export { lockHandlers } from "./lock.ts";
