// quorate history.
import type { Etcd } from "../../../client/index.ts";
import type { Call } from "../../../io/command-line/index.ts";
import { isJson, jsonLine } from "../../../terminal/printing/index.ts";
import { sinceOf, timeWords } from "../../command-support/index.ts";
import {
  type Author,
  describeAuthor,
  type HistoryEntry,
  noTimes,
  readHistory,
  timeText,
  UnknownRevisionError,
} from "../../operations/index.ts";
import { escapeBytes, leaseText } from "../../values/index.ts";
import { suggestPrefix } from "../arguments.ts";
import { explainHiding, withCentre } from "../centre.ts";
import { bytesJson, changeTypes, versionsJson } from "../json.ts";
import { versionsText } from "../present-plan.ts";
import { reasonText } from "./reasons.ts";
import { selectionOf } from "./selection.ts";

/** The exact revision at `--since` is not needed if all candidates are compacted, as after a restore. */
export async function firstRevision(call: Call, etcd: Etcd): Promise<number> {
  try {
    return await sinceOf(call, etcd);
  } catch (error) {
    if (!(error instanceof UnknownRevisionError)) throw error;
    const oldest = await etcd.maintenance.oldestRevision(call.arguments[0]);
    if (error.revisionMax > oldest) throw error;
    call.err(`versions up to revision ${error.revisionMax} may be older than --since\n`);
    return error.revision + 1;
  }
}

/** The author comes last, so that the other columns are the same with and without auth. */
function authorWords(author: Author | undefined): string[] {
  if (author === undefined) return [];
  return [author.kind === "lease" ? describeAuthor(author) : `by ${describeAuthor(author)}`];
}

function entryText(
  call: Call,
  entry: HistoryEntry,
  { hasTimes, isPrefix }: Record<"hasTimes" | "isPrefix", boolean>,
): string {
  const { revision, time, kind, key, before, after, author, reasons = [] } = entry;
  const values = versionsText(call, entry.values);
  const words = [
    String(revision),
    ...(hasTimes ? [timeWords(time)] : []),
    changeTypes[kind].padEnd(6),
  ];
  if (isPrefix) words.push(escapeBytes(key));
  if (after !== undefined) {
    words.push(values.after);
    if (before !== undefined) words.push(`(was ${values.before})`);
    if (after.lease !== (before?.lease ?? 0n))
      words.push(after.lease === 0n ? "(lease removed)" : `(lease ${leaseText(after.lease)})`);
  }
  words.push(...authorWords(author));
  return `${words.join("  ")}\n${values.lines}${reasons.map(reasonText).join("")}`;
}

function entryJson(entry: HistoryEntry): string {
  const { revision, time, kind, key, author, reasons } = entry;
  return jsonLine({
    revision,
    time: time?.isExact === true ? timeText(time.latestMs) : null,
    timeBefore: time?.isExact === false ? timeText(time.latestMs + 1000) : undefined,
    type: changeTypes[kind],
    ...bytesJson("key", key),
    ...versionsJson(entry),
    author,
    reasons,
  });
}

export const history = (given: Call): Promise<number | void> =>
  withCentre(given, async (centre) => {
    const { call, isPrefix, ranges } = await selectionOf(given, centre);
    const { flags } = call;
    const found = await readHistory(centre, {
      key: call.arguments[0] ?? "",
      ranges,
      since: await firstRevision(call, centre.etcd),
      hasAuthors: !flags.bool("no-authors"),
      hasReasons: flags.bool("reasons"),
      onCompacted: (oldest) => call.err(`history before revision ${oldest} is compacted\n`),
    });
    if (!found.hasTimes) call.err(`${noTimes}\n`);
    if (found.unreadReasons !== undefined)
      call.err(
        `reasons may be missing, because you may not read all of ${escapeBytes(found.unreadReasons)}\n`,
      );
    await explainHiding(call, centre);
    const textOf = isJson(call)
      ? entryJson
      : (each: HistoryEntry) => entryText(call, each, { ...found, isPrefix });
    let count = 0;
    for await (const batch of found.batches) {
      call.out(batch.map(textOf).join(""));
      count += batch.length;
    }
    if (count > 0) return 0;
    call.err("no changes were found in the remaining history\n");
    if (!isPrefix) await suggestPrefix(call, centre.etcd);
    return 1;
  });
