// Checks whether the writer was lagging behind the cluster at a given time. See
// record/lag-tracker.ts.
import { type Batch, eventsOf, type Lag, takeOverMs } from "../archive/batch.ts";
import { pointText, timeText } from "../archive/names.ts";
import { defaultSizes } from "../record/context.ts";

/**
 * Returns the lag that contains the time, if any. If two overlap, it prefers one during which the
 * revision changed, because that is the cautious choice. `batches` must be consecutive. A lag is over if
 * the writer had `read` its last revision by then, whatever end a wrong clock has given it.
 */
export function lagAt(batches: readonly Batch[], timeMs: number, read = 0): Lag | undefined {
  const around = batches
    .flatMap((batch, at) => batch.head.lags ?? pauseIn(batch, batches[at + 1]))
    .filter(({ from, untilMs }) => from.timeMs <= timeMs && timeMs < untilMs)
    .filter((lag) => isIdle(lag) || (lag.last ?? Infinity) > read)
    .filter(({ isRedated, from }) => isRedated !== true || from.revision > read);
  // A lag that was still open appears again in the next batch, with its end.
  const ended = around.filter(({ last }) => last !== undefined);
  const redated = around.findLast(({ isRedated }) => isRedated);
  return ended.find((lag) => !isIdle(lag)) ?? ended[0] ?? redated ?? around[0];
}

/**
 * Returns true if the revision did not change during the lag, so that it is known for any time
 * within it.
 */
export const isIdle = ({ from, last }: Lag): boolean => last === from.revision;

/**
 * Infers a lag in a batch without the field `lags`. The only sign is a
 * full batch, which pauses the watch, that was closed long after its last change and was
 * immediately followed by more changes.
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

export const lagError = ({ from, untilMs, last }: Lag, timeMs: number, momentFlag: string): Error =>
  new Error(
    `the backup was not running at ${timeText(timeMs)}: it had fallen behind, ` +
      `and only read those changes later. The cluster had reached ${pointText(from)}` +
      (last === undefined ? "" : `, and then ${pointText({ revision: last, timeMs: untilMs })}`) +
      `. Choose a revision with ${momentFlag}`,
  );
