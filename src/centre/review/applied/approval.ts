// What the approval of a request that `apply` has made writes to the record.
import type { PrefixKey } from "../../applications/index.ts";
import type { Change } from "../../changes/index.ts";
import type { RecordWrite } from "../../writes/index.ts";
import type { RecordWrites } from "./decide-run.ts";
import { type Names, revisionOf, unknownRevision } from "./names.ts";
import { type Entries, recordOf, type RecordPair, recordWriteOf } from "./record.ts";

interface Approved {
  readonly names: Names;
  readonly record: RecordPair | undefined;
  /** What the prefix has before the approval. */
  readonly content: readonly PrefixKey[];
  readonly changes: readonly Change[];
  /** The entries that the request carries. */
  readonly update: Entries;
}

export function recordingOfApproval(approved: Approved): RecordWrites {
  const { names, changes, update } = approved;
  const stored = names.stored(approved.content, changes);
  const write = recordWriteOf(names, recordOf(approved.record, names), { update, stored });
  // Only an environment without a prefix for secrets has them in a request.
  const secrets = [...names.group(changes).keys()].filter(
    (name) => stored.has(name) && update.get(name)?.version === unknownRevision,
  );
  function writeAfter(revision: number): RecordWrite {
    const written = new Map(
      secrets.map((name) => {
        const version = revisionOf(stored.get(name)!, revision);
        return [name, { ...update.get(name)!, version }];
      }),
    );
    const record = recordOf({ bytes: write.value!, modRevision: revision }, names);
    return recordWriteOf(names, record, { update: written, stored });
  }
  return { write, writeAfter: secrets.length === 0 ? undefined : writeAfter };
}
