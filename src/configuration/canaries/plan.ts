// The transactions that start and stop a canary. It reads and writes nothing.
import { canaryKeyOf, encodePointer, requestKeyOf, type Statement } from "../../settings/index.ts";
import { RefusedWrite, type Transaction, writeOf } from "../history/index.ts";
import type { Review } from "../requests/index.ts";

interface PointerVersion {
  readonly group: string;
  /** The modification revision of the group's pointer, or 0 if it has none. */
  readonly replaces: number;
}

/** It is guarded like the approval, so the machines get only what was reviewed. */
export function planStart(
  review: Review,
  { group, replaces }: PointerVersion,
  { by, time }: Statement,
): Transaction {
  const { id, revision, changes, refusal } = review;
  if (refusal !== undefined) throw new RefusedWrite(refusal);
  const value = encodePointer({ id, revision, by, time });
  return {
    writes: [{ key: canaryKeyOf(group), replaces, value }],
    guards: [{ key: requestKeyOf(id), replaces: revision }, ...changes.map(writeOf)],
  };
}

export const planStop = ({ group, replaces }: PointerVersion): Transaction => ({
  writes: [{ key: canaryKeyOf(group), replaces, value: undefined }],
});
