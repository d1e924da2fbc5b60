// What happened to one key, or is about to.
import { id64Hex } from "../../../base/index.ts";
import { difference, type DiffLine, escapeBytes } from "../../../operations/values/index.ts";

export interface Edit {
  readonly key: string;
  readonly kind: "created" | "changed" | "deleted";
  readonly lines: readonly DiffLine[];
  /** What happens to its lease. */
  readonly note?: string | undefined;
}

export const editOf = (
  key: Uint8Array,
  [before, after]: readonly (Uint8Array | undefined)[],
  size: "brief" | "full" = "brief",
): Edit => ({
  key: escapeBytes(key),
  kind: after === undefined ? "deleted" : before === undefined ? "created" : "changed",
  lines: difference(before, after, size),
});

interface Version {
  readonly bytes: Uint8Array;
  readonly lease: bigint;
}

function leaseChange(before: Version | undefined, after: Version | undefined): string | undefined {
  const [old, next] = [before?.lease ?? 0n, after?.lease ?? 0n];
  if (next === 0n)
    return old === 0n
      ? undefined
      : `${after === undefined ? "had" : "detached from"} lease ${id64Hex(old)}`;
  return `${old === next || before === undefined ? "with" : "attached to"} lease ${id64Hex(next)}`;
}

/** Like `editOf`, and with the leases. */
export const editOfVersions = (
  key: Uint8Array,
  [before, after]: readonly (Version | undefined)[],
  size: "brief" | "full" = "brief",
): Edit => ({
  ...editOf(key, [before?.bytes, after?.bytes], size),
  note: leaseChange(before, after),
});
