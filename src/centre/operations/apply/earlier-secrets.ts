// Stops a file that would give a secret one of its earlier values, as after the revert of a commit. That value may
// have leaked. The record has no digests of secrets, so this knows only what the history still has.
import { equalBytes, latin1FromBytes } from "../../../base/index.ts";
import { storedVersions } from "../../history/index.ts";
import { rangeOf } from "../../ranges/index.ts";
import { type ChangeReview, type Finding, revealsNothing } from "../../review/index.ts";
import { escapeBytes } from "../../values/index.ts";
import type { Knowledge } from "../knowledge.ts";
import type { ApplyTarget } from "./target.ts";

export async function earlierSecretFindings(
  { etcd, signal }: Knowledge,
  { environment }: ApplyTarget,
  { changes, findings }: Pick<ChangeReview, "changes" | "findings">,
): Promise<Finding[]> {
  const prefix = environment?.secrets;
  // The advice for a secret that the file may not replace at all comes first.
  if (prefix === undefined || findings.some(({ kind }) => kind === "secret-conflict")) return [];
  const replaced = new Map(
    changes.flatMap(({ key, current, wanted }) =>
      current && wanted && !revealsNothing(wanted) && !equalBytes(current.value, wanted.value)
        ? [[latin1FromBytes(key), wanted.value] as const]
        : [],
    ),
  );
  const start = latin1FromBytes(Buffer.from(prefix));
  if (![...replaced.keys()].some((key) => key.startsWith(start))) return [];
  const found = new Map<string, Finding>();
  const options = { signal, onCompacted: () => {} };
  for await (const version of storedVersions(etcd, [rangeOf({ prefix })], options)) {
    const id = latin1FromBytes(version.keyBytes);
    const value = replaced.get(id);
    if (value === undefined || !("bytes" in version) || !equalBytes(value, version.bytes)) continue;
    const key = Uint8Array.from(version.keyBytes);
    const text = `${escapeBytes(key)} is a stored secret, and the file would bring back the value that it had in revision ${version.modRevision}`;
    found.set(id, { kind: "secret-conflict", key, blocks: true, text, isEarlierValue: true });
  }
  return [...found.values()];
}
