// `quorate backup list`, `delete` and `acknowledge`. Without the key, they cannot name the cluster.
import { existsSync } from "node:fs";
import {
  acknowledgeDataLoss,
  candidatesOf,
  candidatesText,
  forgetPredecessor,
  forgetTimelines,
  giveUp,
  holesText,
  inspectTimelines,
  irreplaceable,
  isBeingWritten,
  isLost,
  lossText,
  readDataLosses,
  recordedRetention,
  type TimelineReport,
  timelineText,
  onDemand,
  snapshotName,
  type Timeline,
  timeText,
} from "../../../../backup/index.ts";
import { formatDuration, humanSize } from "../../../../base/index.ts";
import { type Call, ExitError } from "../../../../io/command-line/index.ts";
import { isJson, jsonLine, tableText } from "../../../../terminal/printing/index.ts";
import { withWorkspace } from "../workspace.ts";

const sizeOf = (objects: Timeline["objects"]): number =>
  objects.reduce((sum, { bytes }) => sum + bytes, 0);

function snapshotSizesOf({ objects }: Timeline): Map<string, number> {
  const sizes = new Map<string, number>();
  for (const object of objects)
    if (object.kind === "snapshot")
      sizes.set(snapshotName(object), (sizes.get(snapshotName(object)) ?? 0) + object.bytes);
  return sizes;
}

const summaryOf = (
  timeline: Timeline,
  report: TimelineReport,
  sizes = snapshotSizesOf(timeline),
) => ({
  timeline: timeline.id,
  bytes: sizeOf(timeline.objects),
  clusterId: report.clusterId,
  members: report.members,
  peerUrls: report.peerUrls,
  lastWriter: report.lastWriter,
  lastWriteTime: timeText(report.lastWriteMs),
  holes: report.holes,
  unreadable: report.unreadable,
  dataLoss: isLost(report),
  snapshots: timeline.longestSpans().map(({ snapshot, end }) => ({
    time: timeText(snapshot.timeMs),
    revision: snapshot.revision,
    bytes: sizes.get(snapshotName(snapshot))!,
    onDemand: snapshot.period === onDemand,
    untilTime: timeText(end.timeMs),
    untilRevision: end.revision,
  })),
});

function retentionText(retention: Awaited<ReturnType<typeof recordedRetention>>): string {
  if (retention === undefined) return "not recorded";
  const { count, ageMs, timelineAgeMs } = retention;
  const flags = [`--snapshot-retention=${count}`];
  if (ageMs) flags.push(`--retention-age=${formatDuration(ageMs)}`);
  if (timelineAgeMs) flags.push(`--timeline-retention-age=${formatDuration(timelineAgeMs)}`);
  return flags.join(" ") + (count === 0 && !ageMs ? " (all are kept)" : "");
}

export const list = (call: Call): Promise<void> =>
  withWorkspace(call, "restore", async ({ archive, settings }) => {
    const timelines = await archive.timelines({ withSizes: true });
    const listed = (await inspectTimelines(archive, timelines)).map((report, at) => ({
      timeline: timelines[at]!,
      report,
      summary: summaryOf(timelines[at]!, report),
    }));
    const retention = {
      scheduled: await recordedRetention(archive, "scheduled"),
      saved: await recordedRetention(archive, "saved"),
    };
    if (isJson(call))
      return call.out(
        `${JSON.stringify(listed.map(({ summary }) => ({ ...summary, retention })))}\n`,
      );
    // Scripts poll with --json for the first backup, so only a person gets this error.
    const folder = settings.text("dir");
    if (folder !== "" && !existsSync(folder)) throw new ExitError(1, `${folder} does not exist`);
    if (listed.length === 0) call.err(`${archive.location} contains no backup\n`);
    for (const { timeline, report, summary } of listed) {
      const columns = ["snapshot", "revision", "size", "restorable until", "revision"];
      const rows = summary.snapshots.map((row) =>
        [row.time, row.revision, humanSize(row.bytes), row.untilTime, row.untilRevision].map(
          String,
        ),
      );
      const table = rows.length === 0 ? "no complete snapshot" : tableText(columns, rows).trimEnd();
      call.out(
        `timeline ${timeline.id}, ${humanSize(summary.bytes)}, ${timelineText(report)}\n${table}\n`,
      );
      if (report.unreadable !== undefined && rows.length > 0)
        call.out(`it cannot be read: ${report.unreadable}\n`);
      if (report.lostBy !== undefined) call.out(`${lossText(report)}\n`);
      for (const line of holesText(timeline)) call.out(`${line}\n`);
    }
    if (listed.length > 0) {
      for (const [kind, recorded] of Object.entries(retention))
        call.out(`retention of ${kind} snapshots: ${retentionText(recorded)}\n`);
    }
    const candidates = candidatesOf(listed.map(({ report }) => report));
    if (candidates.length < 2) return;
    call.out(`to restore, choose one of these with --timeline:${candidatesText(candidates)}\n`);
  });

export const remove = (call: Call): Promise<void> =>
  withWorkspace(call, "restore", async ({ archive, host }) => {
    const [id = ""] = call.arguments;
    const timelines = await archive.timelines({ withSizes: true });
    const timeline = timelines.find((each) => each.id.toLowerCase() === id.toLowerCase());
    if (timeline === undefined) throw new Error(`${archive.location} has no timeline ${id}`);
    const reports = await inspectTimelines(archive, timelines);
    const objection = call.flags.bool("force")
      ? undefined
      : objectionTo(timeline.id, reports, host.clock.wallMs());
    if (objection !== undefined)
      throw new Error(`${timeline.id} ${objection}; add --force to delete it`);
    await archive.store.call("removeTimeline", timeline.id);
    await forgetTimelines(archive, [timeline.id]);
    // Without the copy's timeline, the loss that the copy recorded would look like the original's.
    for (const report of reports) {
      if (isLost(report) || report.copies?.join() !== timeline.id) continue;
      if (await acknowledgeDataLoss(archive, report.id))
        call.err(`removed the record that this copy lacks writes of timeline ${report.id}\n`);
    }
    await forgetPredecessor(archive, timeline.id);
    if (isJson(call))
      return call.out(jsonLine({ timeline: timeline.id, bytes: sizeOf(timeline.objects) }));
    call.out(`deleted timeline ${timeline.id}, ${humanSize(sizeOf(timeline.objects))}\n`);
  });

export const acknowledge = (call: Call): Promise<void> =>
  withWorkspace(call, "restore", async ({ archive }) => {
    const [id = ""] = call.arguments;
    const folders = await archive.store.call("folders");
    const named = (name: string): string =>
      folders.find((each) => each.toLowerCase() === name.toLowerCase()) ?? name;
    const timeline = named(id);
    const owner = call.flags.string("for");
    const chosen = owner === "" ? [] : [named(owner)];
    const hadLoss = await acknowledgeDataLoss(archive, timeline, chosen);
    const remains = (await readDataLosses(archive)).some((loss) => loss.timeline === timeline);
    const hasWaited = (owner === "" || !remains) && (await giveUp(archive, timeline));
    const outlook = remains
      ? "it is kept until the loss is also acknowledged for the other timelines that `quorate backup list` names"
      : "its backups stay for now, but can expire if --timeline-retention-age is set, or as you save newer snapshots";
    if (!hadLoss && !hasWaited)
      throw new Error(`${archive.location} records no data loss for timeline ${id}`);
    call.out(
      isJson(call)
        ? jsonLine({ timeline })
        : `acknowledged the loss of timeline ${timeline}; ${outlook}\n`,
    );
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
  return irreplaceable(reports).get(id);
}
