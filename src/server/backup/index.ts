// server/backup: the backup as a duty of the cluster. The leader writes it, and the next leader continues it.
// The duty needs no user or certificate, writes nothing to the cluster, and never stops its member.
export { type MemberBackup, memberBackup } from "./member-backup.ts";
