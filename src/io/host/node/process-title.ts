import { writeFileSync } from "node:fs";
import { redactArguments } from "../redact.ts";

/** Makes `ps` show `etcd` and its arguments without secrets. Checkers such as kube-bench read them there. */
export function setProcessTitle(argv: readonly string[]): void {
  process.title = ["etcd", ...redactArguments(argv)].join(" ");
  try {
    // Node also sets Linux's short name to the start of the title. `pgrep -x etcd` needs it to be exact.
    if (process.platform === "linux") writeFileSync("/proc/self/comm", "etcd");
  } catch {
    // /proc is missing or read-only.
  }
}
