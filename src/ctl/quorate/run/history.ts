import type { Etcd, Pair, WatchEvent } from "../../../client/index.ts";
import {
  leaseText,
  noTimes,
  rangeOf,
  type RevisionTime,
  storedVersions,
  timesFrom,
  timeText,
  UnknownRevisionError,
} from "../../../operations/history/index.ts";
import { escapeBytes } from "../../../operations/values/index.ts";
import type { Call } from "../../../io/command-line/index.ts";
import { differenceLines, suggestPrefix, targetOf, valueFormatter } from "../arguments.ts";
import { withEtcd } from "../cluster.ts";
import { bytesJson, versionJson } from "../json.ts";
import { sinceOf, timeWords } from "../moments.ts";
import { isJson, jsonLine } from "../../printing/index.ts";

/** Lines are written together: a write for each takes longer than reading the history. */
const outputCharacters = 64 * 1024;

type Version = Pair | WatchEvent;

/** The exact revision at `--since` is not needed if all candidates are compacted, as after a restore. */
async function firstRevision(call: Call, etcd: Etcd): Promise<number> {
  try {
    return await sinceOf(call, etcd);
  } catch (error) {
    if (!(error instanceof UnknownRevisionError)) throw error;
    const oldest = await etcd.maintenance.oldestRevision(rangeOf(targetOf(call)).from);
    if (error.revisionMax > oldest) throw error;
    call.err(`versions up to revision ${error.revisionMax} may be older than --since\n`);
    return error.revision + 1;
  }
}

export const history = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd) => {
    const since = await firstRevision(call, etcd);
    const timeOf = await timesFrom(etcd, since);
    if (timeOf === undefined) call.err(`${noTimes}\n`);
    const onCompacted = (oldest: number): void =>
      call.err(`history before revision ${oldest} is compacted\n`);
    const asJson = isJson(call);
    const wordsOf = wordsFor(call);
    let [count, text] = [0, ""];
    for await (const version of storedVersions(etcd, targetOf(call), { since, onCompacted })) {
      const time = timeOf?.(version.modRevision);
      const timeColumn = timeOf === undefined ? [] : [timeWords(time)];
      text += asJson
        ? jsonLine(jsonOf(version, time))
        : `${[version.modRevision, ...timeColumn, ...wordsOf(version)].join("  ")}\n` +
          differenceLines(call, previousOf(version)?.bytes, pairOf(version)?.bytes);
      count++;
      if (text.length < outputCharacters) continue;
      call.out(text);
      text = "";
    }
    call.out(text);
    if (count > 0) return 0;
    call.err("no changes were found in the remaining history\n");
    await suggestPrefix(call, etcd);
    return 1;
  });

const pairOf = (version: Version): Pair | undefined =>
  "type" in version && version.type === "delete" ? undefined : version;

const previousOf = (version: Version): Pair | undefined =>
  "previous" in version ? version.previous : undefined;

function typeOf(version: Version): string {
  const pair = pairOf(version);
  if (pair === undefined) return "delete";
  return pair.version === 1 ? "create" : "put";
}

function wordsFor(call: Call): (version: Version) => string[] {
  const [show, hasKeys] = [valueFormatter(call), call.flags.bool("prefix")];
  return (version) => {
    const words = [typeOf(version).padEnd(6), ...(hasKeys ? [escapeBytes(version.keyBytes)] : [])];
    const [pair, before] = [pairOf(version), previousOf(version)];
    if (pair === undefined) return words;
    words.push(show(pair.bytes, before?.bytes));
    if (before !== undefined) words.push(`(was ${show(before.bytes, pair.bytes)})`);
    if (pair.lease !== (before?.lease ?? 0n))
      words.push(pair.lease === 0n ? "(lease removed)" : `(lease ${leaseText(pair.lease)})`);
    return words;
  };
}

const jsonOf = (version: Version, time: RevisionTime | undefined): object => ({
  revision: version.modRevision,
  time: time?.isExact === true ? timeText(time.latestMs) : null,
  timeBefore: time?.isExact === false ? timeText(time.latestMs + 1000) : undefined,
  type: typeOf(version),
  ...bytesJson("key", version.keyBytes),
  before: versionJson(previousOf(version)),
  after: versionJson(pairOf(version)),
});
