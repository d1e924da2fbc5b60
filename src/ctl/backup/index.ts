// ctl/backup: `quorate backup` and `quorate restore`, for any etcd. They write nothing to a running cluster,
// and never replace a data directory.
export { commands } from "./program.ts";
