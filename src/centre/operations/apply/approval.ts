// What the approval of a request that `apply` has made adds to the record.
import { hasPrefix } from "../../../base/index.ts";
import { commonTarget } from "../../../settings/index.ts";
import { ownPrefixOf } from "../../applications/index.ts";
import { missingGrants, type RequestReview, targetOf } from "../../requests/index.ts";
import {
  type FilesPlace,
  type Finding,
  mayWriteRecord,
  missingGrantText,
  Names,
  openReader,
  parseEntries,
  readRecord,
  recordingOfApproval,
  type RecordWrites,
  type Snapshot,
} from "../../review/index.ts";
import { keyList } from "../../values/index.ts";
import type { Knowledge } from "../knowledge.ts";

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

const carriedBy = ({ request }: RequestReview, names: Names) =>
  "problem" in request ? undefined : request.record && parseEntries(request.record, names);

export function approvalFindings(knowledge: Knowledge, request: RequestReview): Finding[] {
  const place = placeOf(knowledge, request);
  if (place === undefined) return [];
  const mayDecide =
    missingGrants("decide", targetOf(request.id), knowledge.permissions) === undefined;
  if (mayDecide && !mayWriteRecord(knowledge.permissions, place)) {
    const text = `the next change of these settings may be a conflict, because ${missingGrantText("readwrite", place)}`;
    return [{ kind: "unrecorded", blocks: false, text }];
  }
  if (request.changes.length > 0) return [];
  const entries = [...(carriedBy(request, new Names(place))?.values() ?? [])];
  const keys = entries.map(({ keyName }) => ({ key: Buffer.from(place.prefix + keyName) }));
  const text = `no setting changes. The record of apply adopts ${keyList(keys) || "nothing"}, which later runs may then change`;
  return [{ kind: "adopted", blocks: false, text }];
}

/** Returns undefined if there is nothing to record, or the approver may not write the record. */
export async function recordOfApproval(
  knowledge: Knowledge,
  request: RequestReview,
  snapshot: Snapshot,
): Promise<RecordWrites | undefined> {
  const place = placeOf(knowledge, request);
  if (place === undefined || !mayWriteRecord(knowledge.permissions, place)) return undefined;
  const names = new Names(place);
  const update = carriedBy(request, names);
  if (update === undefined) return undefined;
  const record = await readRecord(knowledge, place);
  // A request that only records reaches no environment.
  const content =
    snapshot.contents.get(place.prefix) ??
    (await (await openReader(knowledge)).read([place.prefix]))[0]!;
  if (record === "denied" || typeof content === "string") return undefined;
  return recordingOfApproval({ names, record, content, changes: request.changes, update });
}
