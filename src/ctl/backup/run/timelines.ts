// `quorate backup list` and `quorate backup delete`. Both need only the names of objects, and no key.
import { onDemand, snapshotName, type Timeline, timeText } from "../../../backup/index.ts";
import { humanSize } from "../../../base/index.ts";
import type { Call } from "../../command-line/index.ts";
import { tableText } from "../../printing/index.ts";
import { withWorkspace } from "../workspace.ts";

const sizeOf = (objects: Timeline["objects"]): number =>
  objects.reduce((sum, { bytes }) => sum + bytes, 0);

const summaryOf = (timeline: Timeline) => ({
  timeline: timeline.id,
  bytes: sizeOf(timeline.objects),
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
    const summaries = (await archive.timelines()).map(summaryOf);
    if (call.flags.bool("json")) return call.out(`${JSON.stringify(summaries)}\n`);
    if (summaries.length === 0) call.err(`${archive.location} holds no backup\n`);
    for (const { timeline, bytes, snapshots } of summaries) {
      const columns = ["snapshot", "revision", "size", "restorable until", "revision"];
      const rows = snapshots.map((row) =>
        [row.time, row.revision, humanSize(row.bytes), row.untilTime, row.untilRevision].map(
          String,
        ),
      );
      const table = rows.length === 0 ? "no complete snapshot" : tableText(columns, rows).trimEnd();
      call.out(`timeline ${timeline}, ${humanSize(bytes)}\n${table}\n`);
    }
  });

export const remove = (call: Call): Promise<void> =>
  withWorkspace(call, "restore", async ({ archive }) => {
    const [id = ""] = call.arguments;
    const timelines = await archive.timelines();
    const timeline = timelines.find((each) => each.id.toLowerCase() === id.toLowerCase());
    if (timeline === undefined) throw new Error(`${archive.location} holds no timeline ${id}`);
    if (
      timeline === timelines.findLast(({ snapshots }) => snapshots.length > 0) &&
      !call.flags.bool("force")
    ) {
      throw new Error(`${timeline.id} holds the newest backup; add --force to delete it`);
    }
    await archive.removeAll(timeline.objects);
    call.out(`deleted timeline ${timeline.id}, ${humanSize(sizeOf(timeline.objects))}\n`);
  });
