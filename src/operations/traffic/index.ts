// operations/traffic: asks each member who calls it, and puts the answers in words.
export { type MemberTraffic, trafficDimensions, trafficOfMembers } from "./member-traffic.ts";
export { culpritText, quotaTable, type Table, trafficTable } from "./tables.ts";
