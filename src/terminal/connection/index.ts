// terminal/connection: etcdctl's connection flags and ETCDCTL_* variables. Every command gets the
// same parsing, errors and precedence.
export { readSecret } from "../input/index.ts";
export { connectionFlags } from "./connection-flags.ts";
export { hintFor } from "./hints.ts";
export { interruption, pause, untilAborted } from "./pause.ts";
export {
  loadTls,
  readSettings,
  type Settings,
  userAndPassword,
  validEndpoints,
} from "./settings.ts";
