// server/rpc/concurrency: v3lockpb.Lock and v3electionpb.Election, as queues of session keys. They have
// no state of their own. They call the KV, Lease and Watch services with their client's metadata.
export { electionMethods } from "./election.ts";
export { lockMethods } from "./lock.ts";
