// server/extensions/traffic: measures the load that each client puts on a member. It counts calls by client,
// connection, method and key prefix in bounded memory, and enforces the operator's limits.
export { parseLimits } from "./limits.ts";
export { TrafficAccounts, trafficTickMs } from "./traffic.ts";
