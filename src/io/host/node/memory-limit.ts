// The memory that this process may use.
import { readFileSync } from "node:fs";
import { totalmem } from "node:os";

export function memoryLimitBytes(): number {
  // Without a limit, Node reports 0, undefined or 2^64.
  return Math.min(
    process.constrainedMemory() || Infinity,
    cgroupLimitBytes(readOrEmpty),
    totalmem(),
  );
}

/** The lowest limit of our cgroup and its ancestors, such as a systemd slice. Node may read only our own. */
export function cgroupLimitBytes(read: (path: string) => string): number {
  let lowest = Infinity;
  for (const [, controllers = "", path = ""] of read("/proc/self/cgroup").matchAll(
    /^\d+:([^:]*):(.*)$/gm,
  )) {
    const isUnified = controllers === "";
    if (!isUnified && !controllers.split(",").includes("memory")) continue;
    let folder = isUnified ? "/sys/fs/cgroup" : "/sys/fs/cgroup/memory";
    for (const name of path.split("/")) {
      if (name !== "") folder += `/${name}`;
      for (const file of isUnified ? ["memory.max", "memory.high"] : ["memory.limit_in_bytes"]) {
        lowest = Math.min(lowest, Number(read(`${folder}/${file}`)) || Infinity);
      }
    }
  }
  return lowest;
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}
