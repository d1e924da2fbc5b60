// Reads the backup storage that a command's flags name, for `quorate doctor` and `quorate revert`.
import {
  inspectStore,
  planRestore,
  pointText,
  questionOfPlainRestore,
  readKeys,
  relateToCluster,
  Source,
  type StoredKey,
  type TimelineReport,
  usableTimelines,
} from "../../../backup/index.ts";
import type { Call } from "../../../io/command-line/index.ts";
import type { Settings } from "../../../terminal/connection/index.ts";
import { ProgressLine } from "../../../terminal/printing/index.ts";
import { clusterAt, momentOf, withWorkspace } from "./workspace.ts";

/**
 * Reports on each timeline in the backup storage. With the ID of the cluster that `settings` name,
 * it distinguishes that cluster's timeline from those of its copies. A failed request is not
 * retried.
 */
export const inspectNamedStore = (
  call: Call,
  settings: Settings,
  clusterId?: string,
): Promise<readonly TimelineReport[]> =>
  withWorkspace(call, "restore", async ({ archiveWithoutRetries: archive, host }) => {
    const reports = await inspectStore(archive);
    if (clusterId === undefined) return reports;
    const { connect, timeoutMs } = await clusterAt(settings);
    await using wire = connect();
    return await relateToCluster(archive, reports, clusterId, async () => {
      const source = await Source.open(wire, timeoutMs);
      return { archive, host, timeoutMs, source };
    });
  });

/** Returns why a restore to these peer URLs would ask for `--timeline`, if it would. */
export const planPlainRestore = (
  call: Call,
  peerUrls: readonly string[],
): Promise<string | undefined> =>
  withWorkspace(call, "restore", ({ archiveWithoutRetries: archive, host }) =>
    questionOfPlainRestore({ archive, host }, peerUrls),
  );

export interface StoredMoment {
  readonly timeline: string;
  readonly clusterId: string;
  readonly revision: number;
  readonly keys: readonly StoredKey[];
}

/** Reads the wanted keys as of `--to`. Rejects if that flag is missing, or the backup does not reach it. */
export const readNamedStore = (
  call: Call,
  isWanted: (key: Uint8Array) => boolean,
): Promise<StoredMoment> =>
  withWorkspace(call, "restore", async (workspace) => {
    if (!call.flags.isChanged("to"))
      throw new Error("--to is required: specify the revision or time to revert to");
    const at = momentOf(call, "to");
    const timelines = await usableTimelines(workspace.archive, call.flags.string("timeline"), at);
    const plan = await planRestore({ ...workspace, momentFlag: "--to" }, timelines, at);
    // The cluster still has the writes that the backup lacks, and a revert would undo them too.
    if (plan.warning !== undefined)
      throw new Error(`${plan.warning}. To go back that far, use --to ${plan.target.revision}`);
    if (plan.passedOver !== undefined) call.err(`${plan.passedOver}\n`);
    const progress = new ProgressLine();
    const context = { ...workspace, progress: (text: string) => progress.show(text) };
    const read = await readKeys(context, plan, isWanted).finally(() => progress[Symbol.dispose]());
    const { clusterId, revision, keys } = read;
    call.err(`read ${pointText(read)} of timeline ${plan.timeline.id}, cluster ${clusterId}\n`);
    return { timeline: plan.timeline.id, clusterId, revision, keys };
  });
