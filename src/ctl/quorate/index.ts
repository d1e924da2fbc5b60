// ctl/quorate: Quorate's own commands, such as showing and reverting the history of keys. They work
// with any etcd. They never overwrite a concurrent change, they escape stored data, and they report
// compacted history.
export { clusterCommands, keyCommands } from "./program.ts";
