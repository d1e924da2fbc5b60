// server/extensions/backup: runs the cluster's continuous backup inside a member. The leader writes it, and
// the next leader continues it. It needs no user or certificate, writes nothing to the cluster, and
// never causes its member to stop.
export { memberBackup, type MemberBackup } from "./member-backup.ts";
export { LeaderBackup } from "./leader-backup.ts";
export { localMember } from "./local-member.ts";
