// Says who has caused a conflict, when and why, as far as the server knows.
import type { Etcd } from "../../../client/index.ts";
import {
  describeAuthor,
  readAuthors,
  storedVersions,
  timesFrom,
  timeText,
} from "../../history/index.ts";
import { readableParts } from "../../permissions/index.ts";
import { decisionsPrefix, rangeOf } from "../../ranges/index.ts";
import {
  decisionLines,
  decisionsOfChanges,
  type ListPosition,
  undoneBy,
} from "../../requests/index.ts";
import { type Conflict, type FilesPlace, type Finding, Names } from "../../review/index.ts";
import type { Knowledge } from "../knowledge.ts";

/** Each takes a read of its history. */
const explainedMax = 20;

/** A deletion shows only in the history, and so does that of a list's item. */
async function lastChangeOf(
  etcd: Etcd,
  place: FilesPlace,
  { prefix, keyName, cause }: Conflict,
): Promise<ListPosition | undefined> {
  const names = new Names(place, prefix);
  const name = names.ofKeyName(keyName);
  const [stem = ""] = keyName.split("[", 1);
  const target = { prefix: prefix + stem };
  let oldest = 0;
  let last: ListPosition | undefined;
  const onCompacted = (revision: number): void => void (oldest = revision);
  for await (const { keyBytes, modRevision } of storedVersions(etcd, [rangeOf(target)], {
    onCompacted,
  }))
    if (names.ofKey(keyBytes) === name && modRevision > (last?.revision ?? 0))
      last = { key: Uint8Array.from(keyBytes), revision: modRevision };
  const mayLackDeletion = cause === "changed" && stem !== keyName;
  return mayLackDeletion && last !== undefined && last.revision < oldest ? undefined : last;
}

/** Returns words such as `by ann at 2027-01-05T03:12:00Z, in revision 7 ("Incident 42")`. */
async function readOrigins(
  { etcd, permissions, signal }: Knowledge,
  place: FilesPlace,
  changes: readonly ListPosition[],
): Promise<string[]> {
  if (changes.length === 0) return [];
  const ranges = readableParts({ prefix: decisionsPrefix + place.prefix }, permissions);
  const [{ authors }, timeOf, decisions] = await Promise.all([
    readAuthors(etcd, changes, { signal }),
    timesFrom(etcd, Math.min(...changes.map(({ revision }) => revision))),
    decisionsOfChanges(etcd, ranges, changes, { signal }),
  ]);
  return changes.map(({ revision }, at) => {
    const lines = decisions[at] === undefined ? [] : decisionLines(decisions[at]);
    const author = authors[at]!;
    const who = lines[0]?.name ?? (author.kind === "user" ? describeAuthor(author) : "somebody");
    const time = timeOf?.(revision);
    const timeMs = time?.isExact === true ? time.latestMs : Date.parse(lines.at(-1)?.time ?? "");
    const when = Number.isNaN(timeMs) ? "" : ` at ${timeText(timeMs)},`;
    const undone = undoneBy(decisions[at]);
    const undo = undone === undefined ? "" : `, an undo of revision ${undone}`;
    const why = lines[0]?.reason ? ` ("${lines[0].reason}")` : ", without a reason";
    return `by ${who}${when} in revision ${revision}${undo}${why}`;
  });
}

/** Returns the findings, in which each conflict names its origin. */
export async function withOrigins(
  knowledge: Knowledge,
  place: FilesPlace,
  findings: readonly Finding[],
): Promise<Finding[]> {
  const conflicts = findings.flatMap(({ conflict }) => conflict ?? []).slice(0, explainedMax);
  const changes = await Promise.all(
    conflicts.map((each) => lastChangeOf(knowledge.etcd, place, each)),
  );
  const found = changes.filter((each) => each !== undefined);
  const origins = await readOrigins(knowledge, place, found);
  const texts = new Map<Conflict | undefined, string>();
  for (const [at, conflict] of conflicts.entries()) {
    const origin = changes[at] ? origins.shift()! : "by somebody, before the oldest revision";
    texts.set(conflict, conflict.textWith(origin));
  }
  return findings.map((each) => ({ ...each, text: texts.get(each.conflict) ?? each.text }));
}
