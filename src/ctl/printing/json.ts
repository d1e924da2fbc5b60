import { terminalSafeJson } from "../../base/index.ts";
import type { Call } from "../command-line/index.ts";

/** Whether one of `quorate`'s commands was asked for JSON, by `--json` or by etcdctl's `-w json`. */
export const isJson = ({ flags }: Call): boolean =>
  flags.bool("json") || flags.string("write-out") === "json";

export const jsonLine = (value: unknown): string => `${terminalSafeJson(value)}\n`;
