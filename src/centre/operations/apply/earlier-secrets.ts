// Stops a file that would give a secret one of its earlier values, as after the revert of a commit. That value may
// have leaked. The record has no digests of secrets, so this knows only what the history still has.
import { latin1FromBytes } from "../../../base/index.ts";
import { storedVersions } from "../../history/index.ts";
import { contains, rangeOf } from "../../ranges/index.ts";
import { type ChangeReview, type Finding, Names, revealsNothing } from "../../review/index.ts";
import { escapeBytes } from "../../values/index.ts";
import type { Knowledge } from "../knowledge.ts";
import type { ApplyTarget } from "./target.ts";

export async function earlierSecretFindings(
  { etcd, signal }: Knowledge,
  target: ApplyTarget,
  { changes, findings, isWriteOnly }: ChangeReview,
): Promise<Finding[]> {
  // The advice for a secret that the file may not replace at all comes first.
  if (findings.some(({ kind }) => kind === "secret-conflict")) return [];
  const prefix = target.environment?.secrets ?? target.prefix;
  const range = rangeOf({ prefix });
  const names = new Names(target, prefix);
  // A value counts for its name, in any spelling and at any place in a list.
  const idOf = (key: Uint8Array, value: Uint8Array): string =>
    JSON.stringify([names.ofKey(key), latin1FromBytes(value)]);
  const written = new Map<string, Uint8Array>();
  for (const { key, wanted } of changes) {
    if (wanted === undefined || revealsNothing(wanted) || !contains(range, key)) continue;
    if (prefix !== target.prefix || isWriteOnly(key, wanted.value))
      written.set(idOf(key, wanted.value), key);
  }
  if (written.size === 0) return [];
  const revisions = new Map<string, number>();
  /** The keys whose latest version has one of the written values. */
  const stored = new Map<string, string>();
  for await (const version of storedVersions(etcd, [range], { signal, onCompacted: () => {} })) {
    const key = latin1FromBytes(version.keyBytes);
    const id = "bytes" in version ? idOf(version.keyBytes, version.bytes) : "";
    stored.delete(key);
    if (!written.has(id)) continue;
    stored.set(key, id);
    revisions.set(id, version.modRevision);
  }
  for (const id of stored.values()) revisions.delete(id);
  return Array.from(revisions, ([id, revision]): Finding => {
    const key = written.get(id)!;
    const text = `${escapeBytes(key)} is a secret, and the file would bring back the value that it had in revision ${revision}`;
    return { kind: "secret-conflict", key, blocks: true, text, isEarlierValue: true };
  });
}
