// ctl/printing: output shared by etcd's tools. Tables match Go's tablewriter. Progress appears only on
// a terminal, and a closed pipe ends the output quietly.
export { bar, ProgressLine } from "./progress-line.ts";
export { isJson, jsonLine, standardOutput } from "./standard-output.ts";
export { tableText } from "./table.ts";
export { repeatedFlag, suggestedCommand, withConnection } from "./suggested-commands.ts";
