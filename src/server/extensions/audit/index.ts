// server/extensions/audit: the audit log (docs/history.md). It records who sent each change to this member, from
// where, and with what result. It never records a value, password or token. Requests never wait for
// it: if its disk is slow or full, lines are dropped and counted.
export { AuditFile, type AuditOptions } from "./audit-file.ts";
export { AuditLog } from "./audit-log.ts";
