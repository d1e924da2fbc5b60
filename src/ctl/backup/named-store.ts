// Reads the store that a command's flags name, for `quorate doctor` and `quorate revert`.
import {
  inspectStore,
  planRestore,
  pointText,
  readKeys,
  type StoredKey,
  type TimelineReport,
  usableTimelines,
} from "../../backup/index.ts";
import type { Call } from "../command-line/index.ts";
import { Progress } from "../printing/index.ts";
import { momentOf, withWorkspace } from "./workspace.ts";

export const inspectNamedStore = (call: Call): Promise<TimelineReport[]> =>
  withWorkspace(call, "restore", ({ bareArchive }) => inspectStore(bareArchive));

export const readNamedStore = (
  call: Call,
  isWanted: (key: Uint8Array) => boolean,
): Promise<StoredKey[]> =>
  withWorkspace(call, "restore", async (workspace) => {
    if (!call.flags.isChanged("to"))
      throw new Error("--to is needed: the revision or time to go back to");
    const timelines = await usableTimelines(workspace.archive, call.flags.string("timeline"));
    const plan = await planRestore(workspace, timelines, momentOf(call, "to"));
    const progress = new Progress();
    const context = { ...workspace, progress: (text: string) => progress.show(text) };
    const read = await readKeys(context, plan, isWanted).finally(() => progress[Symbol.dispose]());
    call.err(
      `read ${pointText(read)} of timeline ${plan.timeline.id}, cluster ${read.clusterId}\n`,
    );
    return read.keys;
  });
