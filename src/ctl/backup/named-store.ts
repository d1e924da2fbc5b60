// Reads the store that a command's flags name, for `quorate doctor`.
import { inspectStore, type TimelineReport } from "../../backup/index.ts";
import type { Call } from "../command-line/index.ts";
import { withWorkspace } from "./workspace.ts";

export async function inspectNamedStore(call: Call): Promise<TimelineReport[]> {
  let timelines: TimelineReport[] = [];
  await withWorkspace(call, "restore", async ({ bareArchive }) => {
    timelines = await inspectStore(bareArchive);
  });
  return timelines;
}
