// server/backup: runs the cluster's backup inside a member. The leader writes it, and the next leader
// continues it. It needs no user or certificate, writes nothing to the cluster, and never stops its
// member.
export { LeaderBackup, type MemberBackup, memberBackup } from "./member-backup.ts";
export { localMember } from "./member-backup.ts";
