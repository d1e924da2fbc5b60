// Judges a time by the stretches in which its writer was behind the cluster. See record/lag-tracker.ts.
import { type Batch, eventsOf, type Lag, takeOverMs } from "../archive/batch.ts";
import { pointText, timeText } from "../archive/names.ts";
import { defaultSizes } from "../record/context.ts";

/**
 * The stretch that holds the time, if the writer was behind then. Where two overlap, it is the one that knows less.
 * `batches` follow each other.
 */
export function lagAt(batches: readonly Batch[], timeMs: number): Lag | undefined {
  const around = batches
    .flatMap((batch, at) => batch.head.lags ?? pauseIn(batch, batches[at + 1]))
    .filter(({ from, untilMs }) => from.timeMs <= timeMs && timeMs < untilMs);
  // The next batch repeats a stretch that was still open, with its end.
  const ended = around.filter(({ last }) => last !== undefined);
  return ended.find((lag) => !isIdle(lag)) ?? ended[0] ?? around[0];
}

/** The cluster made no revision during the stretch, so the revision of each time in it is known. */
export const isIdle = ({ from, last }: Lag): boolean => last === from.revision;

/**
 * Writers up to release 0.4 recorded no lags. One sign remains: a full batch, which stops the watch, was closed long
 * after its last change, and further changes came right behind it.
 */
function pauseIn(batch: Batch, next: Batch | undefined): Lag[] {
  if (next === undefined || batch.events.length < defaultSizes.batchBytesMax) return [];
  const { revision, timeMs: closedMs } = batch.head;
  const timeMs = [...eventsOf(batch)].at(-1)!.timeMs;
  const [following] = eventsOf(next);
  if (following === undefined || closedMs - timeMs <= takeOverMs) return [];
  if (following.timeMs - closedMs > takeOverMs) return [];
  return [{ from: { revision, timeMs }, untilMs: following.timeMs }];
}

export const lagError = ({ from, untilMs, last }: Lag, timeMs: number): Error =>
  new Error(
    `the backup was not running at ${timeText(timeMs)}: it had fallen behind, ` +
      `and only read those changes later. The cluster had reached ${pointText(from)}` +
      (last === undefined ? "" : `, and then ${pointText({ revision: last, timeMs: untilMs })}`) +
      ". Choose a revision with --at",
  );
