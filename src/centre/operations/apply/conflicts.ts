// Says who has caused a conflict, when and why, as far as the server knows.
import type { Etcd } from "../../../client/index.ts";
import { isWholeFile } from "../../applications/index.ts";
import {
  describeAuthor,
  readAuthors,
  storedVersions,
  timesFrom,
  timeText,
} from "../../history/index.ts";
import { readableParts } from "../../permissions/index.ts";
import { decisionsPrefix, rangeOf } from "../../ranges/index.ts";
import { decisionLines, decisionsOfChanges, type ListPosition } from "../../requests/index.ts";
import type { Finding } from "../../review/index.ts";
import { escapeText } from "../../values/index.ts";
import type { Knowledge } from "../knowledge.ts";
import type { Names } from "./names.ts";
import type { Conflict } from "./ownership.ts";

/** Each takes a read of its history. */
const explainedMax = 20;

/** A deletion shows only in the history, and so does that of a list's item. */
async function lastChangeOf(
  etcd: Etcd,
  names: Names,
  { name, keyName, cause }: Conflict,
): Promise<ListPosition | undefined> {
  const [stem = ""] = keyName.split("[", 1);
  const target = { prefix: names.place.prefix + stem };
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
  { place }: Names,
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
    const why = lines[0]?.reason ? ` ("${lines[0].reason}")` : ", without a reason";
    return `by ${who}${when} in revision ${revision}${why}`;
  });
}

function textOf({ cause, entry, isPruned, spelling }: Conflict, origin: string): string {
  const respelling =
    spelling === undefined ? "" : `, because they spell it ${escapeText(spelling)}`;
  const effect = isPruned ? "--prune would delete it" : `the files would change it${respelling}`;
  switch (cause) {
    case "unadopted":
      return `may be a secret, and was written ${origin}. No file of apply is on record for it, and ${effect}. If it is none, name it in --not-secret`;
    case "other-file":
      return `was applied from another file, ${escapeText(entry!.file)}, and was last written ${origin}. Now ${effect}`;
    case "deleted":
      return `was deleted ${origin}. The files would bring it back`;
    case "added":
    case "changed":
      return `was ${cause} ${origin}. Now ${effect}`;
  }
}

export async function conflictFindings(
  knowledge: Knowledge,
  names: Names,
  conflicts: readonly Conflict[],
): Promise<Finding[]> {
  const changes = await Promise.all(
    conflicts.slice(0, explainedMax).map((each) => lastChangeOf(knowledge.etcd, names, each)),
  );
  const found = changes.filter((each) => each !== undefined);
  const origins = await readOrigins(knowledge, names, found);
  return conflicts.map((conflict, at): Finding => {
    const key = names.place.prefix + conflict.keyName;
    const unknown = at < explainedMax ? "by somebody, before the oldest revision" : "by somebody";
    const origin = changes[at] === undefined ? unknown : origins.shift()!;
    const text = `${escapeText(key)} ${textOf(conflict, origin)}`;
    const isAboutWholeFile = isWholeFile(names.place.application.definition, conflict.keyName);
    return { kind: "conflict", key: Buffer.from(key), blocks: true, text, isAboutWholeFile };
  });
}
