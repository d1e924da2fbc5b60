// server/member/upkeep: etcd's log fields for a database's size, for offline tools. Servers use the
// door of server/member.
export { defragmentedFields, defragmentingFields } from "./database-size.ts";
