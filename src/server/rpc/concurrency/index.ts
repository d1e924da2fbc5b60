// server/rpc/concurrency: v3lockpb.Lock and v3electionpb.Election, as queues of session keys. They have
// no state of their own. They call the KV, Lease and Watch services with their client's metadata.
export { electionHandlers } from "./election.ts";
export { lockHandlers } from "./lock.ts";
