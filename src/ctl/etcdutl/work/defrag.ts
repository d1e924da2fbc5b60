import { nodeDisk } from "../../../io/host/node/index.ts";
import { defragmentFile } from "../../../offline/upkeep/index.ts";
import type { Call } from "../../command-line/index.ts";
import { consoleLog } from "./console-log.ts";
import { exitOnFailure } from "./exit-codes.ts";

export async function defrag({ flags, err }: Call): Promise<void> {
  const dataDirectory = flags.string("data-dir");
  const file = {
    disk: nodeDisk,
    log: consoleLog(err),
    path: `${dataDirectory}/member/snap/db`,
    lockTimeoutMs: flags.durationMs("timeout"),
  };
  await exitOnFailure(
    () => defragmentFile(file),
    `Failed to defragment etcd data[${dataDirectory}]`,
  );
}
