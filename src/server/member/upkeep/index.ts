// server/member/upkeep: etcd's log fields for a database's size, for offline tools. Servers import
// server/member instead.
export { defragmentedFields, defragmentingFields } from "./database-size.ts";
