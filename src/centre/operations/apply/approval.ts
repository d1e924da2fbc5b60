// What the approval of a request that `apply` has made adds to the record.
import { hasPrefix } from "../../../base/index.ts";
import { commonTarget } from "../../../settings/index.ts";
import { ownPrefixOf } from "../../applications/index.ts";
import type { Change } from "../../changes/index.ts";
import { missingGrants, type RequestReview, targetOf } from "../../requests/index.ts";
import {
  type FilesPlace,
  type Finding,
  noOverwrites,
  openReader,
  type Snapshot,
} from "../../review/index.ts";
import { keyList } from "../../values/index.ts";
import type { RecordWrite } from "../../writes/index.ts";
import type { Knowledge } from "../knowledge.ts";
import { absent, digestOf, Names, type StoredNames } from "./names.ts";
import { adoptedBy } from "./ownership.ts";
import { anyFile, type Entries, type Entry, parseEntries, readRecord } from "./record.ts";
import { mayWriteRecord, recordingOf, unrecordedFinding } from "./recording.ts";

/** The ID must agree with the source, because roles limit only the ID that a requester may use. */
function placeOf({ known }: Knowledge, { id, request }: RequestReview): FilesPlace | undefined {
  const source = "problem" in request ? undefined : request.source;
  const application = known.applications.find(({ name }) => name === source?.app);
  if (source === undefined || application === undefined) return undefined;
  const { environments } = application.definition;
  const environment = environments.find(({ name }) => name === source.env);
  const prefix = environment === undefined ? source.env : ownPrefixOf(environment);
  const isRead = environments.some(({ prefixes }) => prefixes.includes(prefix));
  return isRead && hasPrefix(id, commonTarget([{ key: Buffer.from(prefix) }]))
    ? { application, environment, prefix }
    : undefined;
}

/** A request of an older release carries no update, so its changes are recorded for whichever file comes next. */
function updateOfChanges(
  names: Names,
  changes: readonly Change[],
  stored: StoredNames,
): [string, Entry][] {
  return [...names.group(changes)].map(([name, [first]]) => {
    const keyName = names.keyNameOf((stored.get(name)?.[0] ?? first!).key);
    return [name, { keyName, file: anyFile, digest: digestOf(stored.get(name)) }];
  });
}

const carriedBy = ({ request }: RequestReview, names: Names): Entries | undefined =>
  "problem" in request ? undefined : request.record && parseEntries(request.record, names);

export function approvalFindings(knowledge: Knowledge, request: RequestReview): Finding[] {
  const place = placeOf(knowledge, request);
  if (place === undefined) return [];
  const mayDecide =
    missingGrants("decide", targetOf(request.id), knowledge.permissions) === undefined;
  if (mayDecide && !mayWriteRecord(knowledge, place))
    return [unrecordedFinding(place, "the next change of these settings may be a conflict")];
  if (request.changes.length > 0) return [];
  const entries = [...(carriedBy(request, new Names(place))?.values() ?? [])];
  const keys = entries.map(({ keyName }) => ({ key: Buffer.from(place.prefix + keyName) }));
  const text = `no setting changes. The record of apply adopts ${keyList(keys) || "nothing"}, which later runs may then change`;
  return [{ kind: "adopted", blocks: false, text }];
}

/** Returns nothing if there is nothing to record, or the approver may not write the record. */
export async function recordOfApproval(
  knowledge: Knowledge,
  request: RequestReview,
  snapshot: Snapshot,
): Promise<RecordWrite[]> {
  const place = placeOf(knowledge, request);
  if (place === undefined || !mayWriteRecord(knowledge, place)) return [];
  const names = new Names(place);
  const carried = carriedBy(request, names);
  if (carried === undefined && names.group(request.changes).size === 0) return [];
  const record = await readRecord(knowledge, names);
  // A request that only records reaches no environment.
  const content =
    snapshot.contents.get(place.prefix) ??
    (await (await openReader(knowledge)).read([place.prefix]))[0]!;
  if (record === undefined || typeof content === "string") return [];
  const stored = names.stored(content, request.changes);
  const found = { ...snapshot, names, after: stored, overwrites: noOverwrites };
  // Only the first record adopts what the files lack. A later adoption would erase conflicts.
  const isFirst = record.revision === 0;
  const update = new Map(
    carried === undefined
      ? [...(isFirst ? adoptedBy(found) : []), ...updateOfChanges(names, request.changes, stored)]
      : [...carried].filter(
          ([, { file, digest }]) => isFirst || file !== anyFile || digest === absent,
        ),
  );
  return [recordingOf(names, record, { update, stored })];
}
