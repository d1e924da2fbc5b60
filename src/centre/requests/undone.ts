// An undo stores a decision that says which revision it takes back. That revision also ends the decision's ID,
// so the undos of a change are found without reading every later decision.
import { concatBytes, latin1FromBytes } from "../../base/index.ts";
import { type Etcd, isPermissionDenied, type Pair } from "../../client/index.ts";
import { decisionKeyOf, targetOf } from "../../settings/index.ts";
import { withPairs } from "../ranges/index.ts";
import { type CheckedDecision, checkDecisions } from "./decisions.ts";
import type { ReadOptions } from "./read.ts";

const endingOf = (revision: number): string => `-undo-${revision}`;

export const undoIdOf = (id: Uint8Array, revision: number): Uint8Array =>
  concatBytes([id, Buffer.from(endingOf(revision))]);

/** Returns the revision that the decision's change takes back, if it is an undo. */
export function undoneBy(checked: CheckedDecision | undefined): number | undefined {
  if (checked === undefined || "problem" in checked.decision) return undefined;
  return checked.decision.undoes?.revision;
}

/** An undo is filed with the decision that it takes back. */
async function undosOf(
  etcd: Etcd,
  { id, revision }: CheckedDecision,
  { signal }: ReadOptions,
): Promise<CheckedDecision[]> {
  const filter = { keysOnly: true, modifiedFrom: revision + 1, signal };
  const keys: { key: Uint8Array }[] = [];
  for await (const { key, keyBytes } of etcd.list({ prefix: decisionKeyOf(targetOf(id)) }, filter))
    if (key.endsWith(endingOf(revision))) keys.push({ key: keyBytes });
  const pairs: Pair[] = [];
  for await (const [, pair] of withPairs(etcd, keys, { signal })) if (pair) pairs.push(pair);
  const checked = await checkDecisions(etcd, pairs, { signal });
  return checked.filter((each) => each.evidence !== "contradicted" && undoneBy(each) === revision);
}

/**
 * Returns true if undos have taken back the whole decision, and were not undone themselves. It is undefined if
 * the user may not read all of them.
 */
export async function isUndone(
  etcd: Etcd,
  checked: CheckedDecision,
  options: ReadOptions,
): Promise<boolean | undefined> {
  const { decision } = checked;
  if ("problem" in decision || decision.outcome !== "applied") return false;
  if (decision.changes.length === 0) return false;
  const undos = await undosOf(etcd, checked, options).catch((error: unknown) => {
    if (!isPermissionDenied(error)) throw error;
  });
  if (undos === undefined) return undefined;
  const remaining = new Set(decision.changes.map(({ key }) => latin1FromBytes(key)));
  for (const undo of undos) {
    if ("problem" in undo.decision || (await isUndone(etcd, undo, options)) === true) continue;
    if (undo.decision.undoes?.isPartial !== true) return true;
    for (const { key } of undo.decision.changes) remaining.delete(latin1FromBytes(key));
  }
  return remaining.size === 0;
}
