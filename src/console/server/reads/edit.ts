// What happened to one key, or is about to.
import { id64Hex } from "../../../base/index.ts";
import {
  bytesOfDraft,
  difference,
  type DiffLine,
  type DiffSize,
  type Draft,
  draftOf,
  escapeBytes,
  isCut,
} from "../../../operations/values/index.ts";
import type { Context } from "../context.ts";
import { checkSyntax, layOut, type Layout, type Syntax } from "../syntax.ts";

export interface Edit {
  readonly key: string;
  readonly kind: "created" | "changed" | "deleted";
  readonly lines: readonly DiffLine[];
  /** The lines leave out some differences. */
  readonly isCut: boolean;
  /** What happens to its lease. */
  readonly note?: string | undefined;
}

export function editOf(
  key: Uint8Array,
  [before, after]: readonly (Uint8Array | undefined)[],
  size: DiffSize = "brief",
): Edit {
  const lines = difference(before, after, size);
  return {
    key: escapeBytes(key),
    kind: after === undefined ? "deleted" : before === undefined ? "created" : "changed",
    lines,
    isCut: isCut(lines, size),
  };
}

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
  size: DiffSize = "brief",
): Edit => ({
  ...editOf(key, [before?.bytes, after?.bytes], size),
  note: leaseChange(before, after),
});

/** The calls that the editor makes for a value that is not stored yet. */
export const draftCalls = {
  /** Returns the same bytes in the given encoding, or in the most suitable one if none is given. */
  convertDraft: async (_context: Context, asked: { draft: Draft; encoding?: Draft["encoding"] }) =>
    draftOf(bytesOfDraft(asked.draft), asked.encoding),
  checkSyntax: async (
    _context: Context,
    { name, text, syntax }: { name: string; text: string; syntax: Syntax | undefined },
  ) => checkSyntax(name, text, syntax),
  layOut: async (_context: Context, { text, layout }: { text: string; layout: Layout }) =>
    layOut(text, layout),
};
