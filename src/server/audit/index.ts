// server/audit: the audit log (docs/audit.md). It records who asked this member for which change, from where,
// and with which result. It never records a value, password or token. No request waits for it: if its disk
// is slow or full, lines are dropped and counted.
export { AuditFile, type AuditOptions } from "./audit-file.ts";
export { AuditLog } from "./audit-log.ts";
