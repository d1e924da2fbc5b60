// operations/machine: the machine on which systemd runs a member: its unit, its user and its files. A file
// is replaced whole or not at all, also after a power cut.
export {
  lockFolder,
  type Owner,
  readIfExists,
  removeFile,
  renameDurably,
  writeDurably,
} from "./files.ts";
export { refuse } from "./refusal.ts";
export {
  lockSettings,
  readService,
  requireRoot,
  run,
  type Service,
  settingsFile,
  unitFile,
  userOf,
} from "./service.ts";
export { variableOf, withVariables } from "./variables.ts";
