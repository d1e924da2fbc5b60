// `quorate backup list` and `quorate backup delete`. Without the key, they cannot name the cluster.
import {
  holesText,
  inspectStore,
  inspectTimeline,
  isBeingWritten,
  type TimelineReport,
  timelineText,
  onDemand,
  snapshotName,
  type Timeline,
  timeText,
} from "../../../backup/index.ts";
import { humanSize } from "../../../base/index.ts";
import type { Call } from "../../command-line/index.ts";
import { isJson, jsonLine, tableText } from "../../printing/index.ts";
import { withWorkspace } from "../workspace.ts";

const sizeOf = (objects: Timeline["objects"]): number =>
  objects.reduce((sum, { bytes }) => sum + bytes, 0);

const summaryOf = (timeline: Timeline, report: TimelineReport) => ({
  timeline: timeline.id,
  bytes: report.bytes,
  clusterId: report.clusterId,
  members: report.members,
  lastWriter: report.lastWriter,
  lastWriteTime: timeText(report.lastWriteMs),
  holes: report.holes,
  snapshots: timeline.longestSpans().map(({ snapshot, end }) => ({
    time: timeText(snapshot.timeMs),
    revision: snapshot.revision,
    bytes: sizeOf(timeline.objects.filter(({ name }) => name.startsWith(snapshotName(snapshot)))),
    onDemand: snapshot.period === onDemand,
    untilTime: timeText(end.timeMs),
    untilRevision: end.revision,
  })),
});

export const list = (call: Call): Promise<void> =>
  withWorkspace(call, "restore", async ({ archive }) => {
    const listed = [];
    for (const timeline of await archive.timelines()) {
      const report = await inspectTimeline(archive, timeline);
      listed.push({ timeline, report, summary: summaryOf(timeline, report) });
    }
    if (isJson(call)) return call.out(`${JSON.stringify(listed.map(({ summary }) => summary))}\n`);
    if (listed.length === 0) call.err(`${archive.location} holds no backup\n`);
    for (const { timeline, report, summary } of listed) {
      const columns = ["snapshot", "revision", "size", "restorable until", "revision"];
      const rows = summary.snapshots.map((row) =>
        [row.time, row.revision, humanSize(row.bytes), row.untilTime, row.untilRevision].map(
          String,
        ),
      );
      const table = rows.length === 0 ? "no complete snapshot" : tableText(columns, rows).trimEnd();
      call.out(
        `timeline ${timeline.id}, ${humanSize(report.bytes)}, ${timelineText(report)}\n${table}\n`,
      );
      for (const line of holesText(timeline)) call.out(`${line}\n`);
    }
  });

export const remove = (call: Call): Promise<void> =>
  withWorkspace(call, "restore", async ({ archive, host }) => {
    const [id = ""] = call.arguments;
    const timelines = await archive.timelines();
    const timeline = timelines.find((each) => each.id.toLowerCase() === id.toLowerCase());
    if (timeline === undefined) throw new Error(`${archive.location} holds no timeline ${id}`);
    const objection = call.flags.bool("force")
      ? undefined
      : objectionTo(timeline.id, await inspectStore(archive), host.clock.wallMs());
    if (objection !== undefined)
      throw new Error(`${timeline.id} ${objection}; add --force to delete it`);
    await archive.removeAll(timeline.objects);
    if (isJson(call))
      return call.out(jsonLine({ timeline: timeline.id, bytes: sizeOf(timeline.objects) }));
    call.out(`deleted timeline ${timeline.id}, ${humanSize(sizeOf(timeline.objects))}\n`);
  });

/** Why a timeline should stay, if there is a reason. */
function objectionTo(
  id: string,
  reports: readonly TimelineReport[],
  nowMs: number,
): string | undefined {
  const report = reports.find((each) => each.id === id);
  if (report === undefined) return undefined;
  if (isBeingWritten(report, nowMs)) return `may still be in use: ${timelineText(report)}`;
  if (report.newestRestorable === undefined) return undefined;
  if (report.clusterId === undefined)
    return `may hold the only backup of a cluster: ${report.unreadable}`;
  const newest = reports.findLast(
    ({ clusterId, newestRestorable }) =>
      clusterId === report.clusterId && newestRestorable !== undefined,
  );
  return newest === report ? `holds the newest backup of ${timelineText(report)}` : undefined;
}
