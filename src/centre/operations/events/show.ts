// Adds authors, times and values to the facts, and hides secrets.
import { createHash } from "node:crypto";
import { groupBy, latin1FromBytes } from "../../../base/index.ts";
import type { Etcd, WatchEvent } from "../../../client/index.ts";
import { markOf, type ValueType } from "../../../settings/index.ts";
import { isOfSecrets, type Reader, readersOf, settingNameOf } from "../../applications/index.ts";
import { AuthorReader } from "../../history/index.ts";
import { mayHideKeys } from "../../permissions/index.ts";
import { historyOf, rangeOf, unionOf, withPairs } from "../../ranges/index.ts";
import { requestLine } from "../../requests/index.ts";
import type { Centre } from "../centre.ts";
import { pairAfter, showEvent } from "../history/shown-event.ts";
import { withTimes } from "../history/times.ts";
import { readShow, type Show } from "../shown-versions.ts";
import type { Facts, FeedEvent } from "./event.ts";
import type { Authors, Found, Revision } from "./facts.ts";
import type { Position } from "./position.ts";

export type FoundIn = Found & Pick<Revision, "applications">;

/** It covers no value, and no key of a change, of which another user may see other ones. */
export function idOf({ cluster, epoch }: Position, facts: Facts): string {
  const { revision, kind, action, key, lastRevision } = facts;
  const isOneOfMany = kind !== "change" && !(kind === "decision" && action === "deleted");
  const hash = createHash("sha256")
    .update(`${cluster} ${epoch} ${kind} ${lastRevision} `)
    .update(isOneOfMany ? key : "");
  return `${revision}-${hash.digest("hex").slice(0, 16)}`;
}

const secretsOf = ({ environment }: Reader) => ({ prefix: environment.secrets! });

/** The secret that a key would be in one environment. */
const secretOf = (key: Uint8Array, { application, environment, prefix }: Reader): string =>
  `${environment.secrets} ${settingNameOf(application.definition, Buffer.from(key).toString().slice(prefix.length))}`;

/**
 * The history's rule needs today's definition and today's secrets. A key is also hidden if its definition is gone,
 * or if it was deleted and may have moved to a secret that the user cannot read, or that was deleted too.
 */
async function doubtfulKeys(centre: Centre, found: readonly FoundIn[]): Promise<Set<string>> {
  const { known, permissions, etcd, signal } = await centre.knowledge();
  const doubtful = new Set<string>();
  const settings: { key: Uint8Array; revision: number; readers: Reader[] }[] = [];
  for (const { written = [], applications, revision } of found)
    for (const { keyBytes: key } of written) {
      const then = readersOf(applications, key);
      if (then.length === 0) continue;
      const now = readersOf(known.applications, key);
      const wasSecret = then.some(isOfSecrets);
      const readers = [...then, ...now].filter((each) => each.environment.secrets !== undefined);
      if (wasSecret || now.length === 0) doubtful.add(latin1FromBytes(key));
      else if (readers.length > 0) settings.push({ key, revision, readers });
    }
  const deleted: typeof settings = [];
  for await (const [setting, pair] of withPairs(etcd, settings, { keysOnly: true, signal })) {
    if (pair !== undefined && pair.createRevision <= setting.revision) continue;
    if (setting.readers.some((each) => mayHideKeys(secretsOf(each), permissions)))
      doubtful.add(latin1FromBytes(setting.key));
    else deleted.push(setting);
  }
  if (deleted.length === 0) return doubtful;
  const places = deleted.flatMap(({ key, readers }) => readers.map((reader) => ({ key, reader })));
  const bySecret = groupBy(places, ({ key, reader }) => secretOf(key, reader));
  const applications = [...new Set(places.map(({ reader }) => reader.application))];
  const ranges = unionOf(places.map(({ reader }) => rangeOf(secretsOf(reader))));
  const since = { revision: deleted[0]!.revision, signal };
  for await (const { keyBytes } of historyOf(etcd, ranges, since))
    for (const reader of readersOf(applications, keyBytes))
      for (const { key } of bySecret.get(secretOf(keyBytes, reader)) ?? [])
        doubtful.add(latin1FromBytes(key));
  return doubtful;
}

/** A key and its type mark are one change. */
function changesOf(show: Show, written: readonly WatchEvent[]): NonNullable<FeedEvent["changes"]> {
  const keys = new Set(written.map(({ keyBytes }) => latin1FromBytes(keyBytes)));
  const types = new Map<string, ValueType>();
  const settings = written.filter((event) => {
    const mark = markOf({ key: event.keyBytes, value: pairAfter(event)?.bytes });
    if (mark === undefined || !keys.has(latin1FromBytes(mark.settingKey))) return true;
    if (event.type === "put") types.set(latin1FromBytes(mark.settingKey), mark.type);
    return false;
  });
  return settings.map((event) => ({
    ...showEvent(show, event),
    type: types.get(latin1FromBytes(event.keyBytes)),
  }));
}

/** Keeps its reader, which does not wait again for a member that is down, while that knows all authors. */
export function keptAuthors(etcd: Etcd): Authors {
  let reader: AuthorReader | undefined;
  return {
    async read(changes, options) {
      const kept = await reader?.read(changes, options);
      if (kept?.unavailable !== undefined || kept?.authors.every(({ kind }) => kind !== "unknown"))
        return kept;
      reader = new AuthorReader(etcd);
      return reader.read(changes, options);
    },
  };
}

export async function showEvents(
  centre: Centre,
  found: readonly FoundIn[],
  { position, authors }: { readonly position: Position; readonly authors: Authors },
): Promise<FeedEvent[]> {
  if (found.length === 0) return [];
  // `doubtfulKeys` searches the past itself, because it also knows the definitions of that time.
  const earlier = found.flatMap(({ written = [] }) =>
    written.map(({ keyBytes: key }) => ({ key, revision: undefined })),
  );
  const readHiding = async (): Promise<Show> => {
    const doubtful = await doubtfulKeys(centre, found);
    return readShow(centre, { earlier, alsoHides: (key) => doubtful.has(latin1FromBytes(key)) });
  };
  const [show, timed, names] = await Promise.all([
    readHiding(),
    withTimes(centre, found),
    authors.read(found, { signal: centre.signal }),
  ]);
  return timed.map(({ written, stated, ...facts }, at) => {
    const author = names.authors[at]!;
    const changes = written && changesOf(show, written);
    const name = author.kind === "user" ? author.name : undefined;
    const reasons = stated ? [requestLine(stated, name)] : facts.reasons;
    const keys = changes ?? facts.keys;
    return { ...facts, id: idOf(position, facts), author, changes, keys, reasons };
  });
}
