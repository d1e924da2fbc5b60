import { totalmem } from "node:os";
import type { Config } from "../config/index.ts";
import { budgetBytesFor, type MemoryBudget, memoryBudget } from "../rpc/index.ts";

const flagBytesMin = 16 * 1024 * 1024;

/** The budget of --quorate-request-memory-bytes, or one that follows the container's memory limit. */
export function requestMemory({ requestMemoryBytes }: Config): MemoryBudget {
  if (requestMemoryBytes > 0) return memoryBudget(Math.max(flagBytesMin, requestMemoryBytes));
  // Without a limit, Node reports 0, undefined or 2^64.
  const limitBytes = Math.min(process.constrainedMemory() || Infinity, totalmem());
  return memoryBudget(budgetBytesFor(limitBytes));
}
