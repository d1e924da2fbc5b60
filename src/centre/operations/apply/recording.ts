// Writes the record of `apply` in the transaction of its change, or of its request's approval.
import { unwritable } from "../../permissions/index.ts";
import { appliedKeyOf, decisionsPrefix } from "../../ranges/index.ts";
import type { FilesPlace, Finding } from "../../review/index.ts";
import { escapeText } from "../../values/index.ts";
import type { RecordWrite } from "../../writes/index.ts";
import type { Knowledge } from "../knowledge.ts";
import type { Names, StoredNames } from "./names.ts";
import {
  anyFile,
  type Entries,
  type Entry,
  recordOf,
  recordWriteOf,
  type StoredRecord,
} from "./record.ts";

export const mayWriteRecord = ({ permissions }: Knowledge, { prefix }: FilesPlace): boolean =>
  unwritable([{ key: appliedKeyOf(prefix) }], permissions).length === 0;

export function unrecordedFinding({ prefix }: FilesPlace, consequence: string): Finding {
  const text = `${consequence}, because you lack readwrite on the prefix ${escapeText(decisionsPrefix + prefix)}, where apply records what it writes`;
  return { kind: "unrecorded", blocks: false, text };
}

/** Pipelines with separate files share one record, so the update is merged again if another was faster. */
export function recordingOf(
  names: Names,
  record: StoredRecord,
  merged: { readonly update: Entries; readonly stored: StoredNames },
): RecordWrite {
  return {
    ...recordWriteOf(names, record, merged),
    mergedWith(pair) {
      const now = recordOf(pair, names);
      // What the other run has recorded is newer than what this one has only found in place.
      const isStale = ([name, { file }]: [string, Entry]): boolean =>
        file === anyFile && now.entries.has(name);
      const update = new Map([...merged.update].filter((each) => !isStale(each)));
      return recordingOf(names, now, { ...merged, update });
    },
  };
}
