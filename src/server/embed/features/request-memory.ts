import { totalmem } from "node:os";
import { humanSize } from "../../../base/index.ts";
import { budgetBytesFor, ByteAccount } from "../../../io/byte-account/index.ts";
import type { Clock, Log } from "../../../io/host/index.ts";
import type { Config } from "../../config/index.ts";

const flagBytesMin = 16 * 1024 * 1024;

/** The budget of --quorate-request-memory-bytes, or one that follows the container's memory limit. */
function budgetOf({ requestMemoryBytes }: Config): number {
  if (requestMemoryBytes > 0) return Math.max(flagBytesMin, requestMemoryBytes);
  // Without a limit, Node reports 0, undefined or 2^64.
  return budgetBytesFor(Math.min(process.constrainedMemory() || Infinity, totalmem()));
}

export const openAccount = (config: Config, clock: Clock, log: Log): ByteAccount =>
  new ByteAccount({
    clock,
    budgetBytes: budgetOf(config),
    onEviction: ({ calls, bytes, largest }) =>
      log.warn("short of memory; reset calls whose clients stopped sending or reading", {
        calls,
        freed: humanSize(bytes),
        remote: largest.peer?.address ?? "",
        path: largest.path ?? "",
      }),
  });
