// Stops a file that would give a secret one of its earlier values, as after the revert of a commit. That value may
// have leaked. The record has no digests of secrets, so this knows only what the history still has.
import { latin1FromBytes } from "../../../base/index.ts";
import { storedVersions } from "../../history/index.ts";
import { contains, rangeOf } from "../../ranges/index.ts";
import { type ChangeReview, type Finding, Names, revealsNothing } from "../../review/index.ts";
import { escapeBytes } from "../../values/index.ts";
import type { Knowledge } from "../knowledge.ts";
import type { ApplyTarget } from "./target.ts";

/** A value counts for its name, in any spelling and at any place in a list. */
const idOf = (names: Names, key: Uint8Array, value: Uint8Array): string =>
  JSON.stringify([names.ofKey(key), latin1FromBytes(value)]);

/** What the history of one prefix says about the written values, which are given by their IDs. */
async function historyOf(
  { etcd, signal }: Knowledge,
  { target, prefix }: { readonly target: ApplyTarget; readonly prefix: string },
  written: ReadonlyMap<string, unknown>,
) {
  const names = new Names(target, prefix);
  const seenNames = new Set<string>();
  const revisions = new Map<string, number>();
  /** The keys whose latest version has one of the written values. */
  const stored = new Map<string, string>();
  const options = { signal, onCompacted: () => {} };
  for await (const version of storedVersions(etcd, [rangeOf({ prefix })], options)) {
    const key = latin1FromBytes(version.keyBytes);
    const id = "bytes" in version ? idOf(names, version.keyBytes, version.bytes) : "";
    seenNames.add(names.ofKey(version.keyBytes));
    stored.delete(key);
    if (!written.has(id)) continue;
    stored.set(key, id);
    revisions.set(id, version.modRevision);
  }
  return { seenNames, revisions, storedIds: [...stored.values()] };
}

export async function earlierSecretFindings(
  knowledge: Knowledge,
  target: ApplyTarget,
  { changes, findings, isWriteOnly }: ChangeReview,
): Promise<Finding[]> {
  // The advice for a secret that the file may not replace at all comes first.
  if (findings.some(({ kind }) => kind === "secret-conflict")) return [];
  const prefix = target.environment?.secrets ?? target.prefix;
  const range = rangeOf({ prefix });
  const names = new Names(target, prefix);
  const written = new Map<string, Uint8Array>();
  for (const { key, wanted } of changes) {
    if (wanted === undefined || revealsNothing(wanted) || !contains(range, key)) continue;
    if (prefix !== target.prefix || isWriteOnly(key, wanted.value))
      written.set(idOf(names, key, wanted.value), key);
  }
  if (written.size === 0) return [];
  const ofSecrets = await historyOf(knowledge, { target, prefix }, written);
  // A name's values as a setting count once it is a secret. Until then, a file may move it with its value.
  const replacing = new Map(
    [...written].filter(([, key]) => ofSecrets.seenNames.has(names.ofKey(key))),
  );
  const histories = [ofSecrets];
  if (prefix !== target.prefix && replacing.size > 0)
    histories.unshift(await historyOf(knowledge, { target, prefix: target.prefix }, replacing));
  const revisions = new Map(histories.flatMap((each) => [...each.revisions]));
  for (const id of ofSecrets.storedIds) revisions.delete(id);
  return Array.from(revisions, ([id, revision]): Finding => {
    const key = written.get(id)!;
    const text = `${escapeBytes(key)} is a secret, and the file would bring back the value that it had in revision ${revision}`;
    return { kind: "secret-conflict", key, blocks: true, text, isEarlierValue: true };
  });
}
