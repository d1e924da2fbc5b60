// server/traffic: what each client costs a member. It counts calls by client, connection, method and key
// prefix in bounded memory, and enforces an operator's limits.
export { parseLimits } from "./limits.ts";
export { TrafficAccounts, trafficTickMs } from "./traffic.ts";
