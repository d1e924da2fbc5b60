// Revisions and times in flags and in output.
import { escapeForTerminal } from "../../base/index.ts";
import type { Etcd, Pair, Target } from "../../client/index.ts";
import {
  localTimeZone,
  type Moment,
  momentForms,
  parseMoment,
  revisionAt,
  type RevisionTime,
  timeText,
} from "../history/index.ts";
import { scan } from "../ranges/index.ts";
import { type Call, ExitError } from "../../io/command-line/index.ts";

/** The revision that a flag names, directly or by a time; undefined if the flag is not given. */
export async function revisionOf(
  call: Call,
  etcd: Etcd,
  flag: string,
): Promise<number | undefined> {
  return (await resolve(call, etcd, flag))?.revision;
}

/** Like `revisionOf`, for a flag that is required. */
export async function neededRevisionOf(call: Call, etcd: Etcd, flag: string): Promise<number> {
  const revision = await revisionOf(call, etcd, flag);
  if (revision === undefined)
    throw new ExitError(128, `--${flag} is required, and must be ${momentForms}`);
  return revision;
}

/** Returns the first revision that `--since` includes. For a time, that is the first revision after it. */
export async function sinceOf(call: Call, etcd: Etcd): Promise<number> {
  const since = await resolve(call, etcd, "since");
  return since === undefined ? 0 : since.revision + Number(since.isTime);
}

/** When a revision was made, for a column of a list. */
export function timeWords(time: RevisionTime | undefined): string {
  if (time === undefined) return "time unknown";
  return time.isExact ? timeText(time.latestMs) : `before ${timeText(time.latestMs + 1000)}`;
}

export const compactedListing =
  "the revision was compacted during the listing, so the remaining keys are from a later revision\n";

/** Lists the keys below the command's prefix, at `revision` or now. Without `revision` it survives a compaction. */
export async function* pagesAt(
  call: Call,
  etcd: Etcd,
  revision: number | undefined,
  target: Target = { prefix: call.arguments[0] ?? "" },
): AsyncGenerator<readonly Pair[]> {
  const onCompacted = (): void => call.err(compactedListing);
  if (revision === undefined) return yield* scan(etcd, target, { onCompacted });
  for await (const { pairs } of etcd.list(target, { revision }).pages()) yield pairs;
}

function timeWithUtc(timeMs: number): string {
  const [local, utc] = [timeText(timeMs, localTimeZone()), timeText(timeMs)];
  return local === utc ? utc : `${local} (${utc})`;
}

/** Reads a flag that is a revision or a time. Undefined if it is not given. */
export function momentOf({ flags }: Call, flag: string): Moment | undefined {
  if (!flags.isChanged(flag)) return undefined;
  const text = flags.string(flag);
  const moment = parseMoment(text, Date.now());
  if (moment === undefined) {
    throw new ExitError(128, `--${flag} must be ${momentForms}; got "${escapeForTerminal(text)}"`);
  }
  // A wrong time zone must not quietly mean "now".
  if ("timeMs" in moment && moment.timeMs > Date.now() + 60_000)
    throw new ExitError(128, `${timeWithUtc(moment.timeMs)} is in the future`);
  return moment;
}

async function resolve(
  call: Call,
  etcd: Etcd,
  flag: string,
): Promise<{ readonly revision: number; readonly isTime: boolean } | undefined> {
  const moment = momentOf(call, flag);
  if (moment === undefined) return undefined;
  if ("revision" in moment) return { ...moment, isTime: false };
  const revision = await revisionAt(etcd, moment.timeMs);
  call.err(`at ${timeWithUtc(moment.timeMs)} the cluster was at revision ${revision}\n`);
  return { revision, isTime: true };
}
