// terminal/go-output: output that matches Go's etcdctl: its JSON, its log lines and its formats.
export { logText } from "./client-log.ts";
export { type GoJson, goJson, writeGoJson } from "./go-json.ts";
export { type Format, formats, type Style } from "./style.ts";
