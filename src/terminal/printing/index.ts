// terminal/printing: output shared by etcd's tools. Tables match Go's tablewriter. Progress appears only on
// a terminal. A closed pipe ends a command quietly, unless the command treats its output as a log.
export { bar, ProgressLine } from "./progress-line.ts";
export { isJson, jsonLine, standardOutput } from "./standard-output.ts";
export { tableText } from "./table.ts";
export {
  repeatedFlag,
  repeatedStorageFlags,
  suggestedCommand,
  withConnection,
} from "./suggested-commands.ts";
export { askToContinue } from "./confirm.ts";
