// Reads everything that `decide` needs: the environments that an intent reaches, at one revision.
import {
  type Extent,
  type PrefixReader,
  readersOf,
  readSettingsSnapshot,
  type SettingsSnapshot,
} from "../applications/index.ts";
import type { Permissions } from "../permissions/index.ts";
import { findSecrets, type Secrets } from "../secrets/index.ts";
import { readMarks, type StoredMarks } from "../type-marks/index.ts";
import { readRecord, type RecordPair } from "./applied/record.ts";
import type { ReviewContext } from "./context.ts";
import type { Intent } from "./intent.ts";
import { type Machines, readMachines } from "./running-machines.ts";

export interface Snapshot extends SettingsSnapshot {
  readonly permissions: Permissions;
  /** They include the schemas that the intent publishes, and the stored secrets that the user may read. */
  readonly secrets: Secrets;
  readonly marks: StoredMarks;
  readonly machines: Machines;
  /** The record of `apply`, if the intent has files, and there is one. */
  readonly applied: RecordPair | "denied" | undefined;
}

function extentOf({ proposal, targets, requiresSchema }: Intent): Extent {
  if (proposal.kind === "files")
    return { keys: [], prefixes: [proposal.files.prefix], published: proposal.changes };
  const published = proposal.kind === "promotion" ? [] : proposal.changes;
  const keys =
    proposal.kind === "promotion"
      ? proposal.promotion.comparisons.map(({ targetKey }) => targetKey)
      : [
          ...published.map(({ key }) => key),
          ...((proposal.kind === "import" && proposal.kept) || []),
        ];
  // If nothing changes, a required schema is that of the targets.
  const isIdle = requiresSchema && (proposal.kind === "promotion" || published.length === 0);
  return {
    keys,
    published,
    ...(isIdle && { prefixes: targets.map((key) => Buffer.from(key).toString()) }),
  };
}

/** The marks of a key lie in its prefix, so only those outside the snapshot's prefixes need a read. */
async function readMarksOf(
  { etcd, known, signal }: ReviewContext,
  { proposal }: Intent,
  { contents }: SettingsSnapshot,
  { keys, at }: { readonly keys: readonly Uint8Array[]; readonly at: number },
): Promise<StoredMarks> {
  const isUnread = (key: Uint8Array): boolean => {
    const readers = readersOf(known.applications, key);
    if (readers.length === 0) return proposal.kind === "promotion";
    return readers.every(({ prefix }) => typeof contents.get(prefix) === "string");
  };
  const isCompleted = ["edit", "import", "promotion"].includes(proposal.kind);
  const unread = isCompleted ? keys.filter(isUnread).map((key) => ({ key })) : [];
  const revision = proposal.kind === "promotion" ? proposal.promotion.at : at;
  const marks = await readMarks(etcd, unread, { revision, signal });
  for (const content of contents.values())
    for (const stored of typeof content === "string" ? [] : content)
      if (stored.value.length === 0) marks.add(stored);
  return marks;
}

/** `reader` may have read some of the prefixes already. */
export async function readSnapshot(
  context: ReviewContext,
  intent: Intent,
  reader: PrefixReader,
): Promise<Snapshot> {
  const { etcd, known, permissions, signal } = context;
  const extent = extentOf(intent);
  const settings = await readSettingsSnapshot(etcd, known, extent, { reader, permissions, signal });
  const { places } = settings;
  const applications = [...new Set(places.map(({ application }) => application))];
  const { proposal } = intent;
  const [found, marks, machines, applied] = await Promise.all([
    findSecrets(etcd, applications, { permissions, signal }),
    readMarksOf(context, intent, settings, { keys: extent.keys, at: reader.at }),
    readMachines(context, places, reader),
    proposal.kind === "files" ? readRecord(context, proposal.files, reader.at) : undefined,
  ]);
  const secrets = context.secrets.with({ found, published: extent.published });
  return { ...settings, permissions, secrets, marks, machines, applied };
}
