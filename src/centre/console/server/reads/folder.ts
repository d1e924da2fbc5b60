// The keys of a folder, as a tree or as the rows of a table.
import * as v from "valibot";
import { id64Hex } from "../../../../base/index.ts";
import { typeNames } from "../../../../settings/index.ts";
import { listFolder, listTree, readHelp, revealKey, withTimes } from "../../../operations/index.ts";
import { draftOf, escapeBytes, render, shortValue, unescaped } from "../../../values/index.ts";
import { arg, checked, cursorOf, keyShape } from "../arguments.ts";
import { centreOf } from "../centre.ts";
import { hiddenKeyWarnings } from "../permissions.ts";

export interface TreeEntry {
  /** The whole key, or a folder's prefix. */
  readonly path: string;
  readonly name: string;
  /** The keys in a folder; undefined for a key. */
  readonly count?: number | undefined;
}

export const tree = checked(
  v.object({ prefix: arg.text, separator: arg.text, cursor: arg.optionalText }),
  async (context, args): Promise<{ items: TreeEntry[]; next: string | undefined }> => {
    const prefix = unescaped(args.prefix);
    const level = { prefix, separator: unescaped(args.separator), cursor: cursorOf(args) };
    const { entries, next } = await listTree(centreOf(context), level);
    return {
      items: entries.map(({ path, count }) => ({
        path: escapeBytes(path),
        name: escapeBytes(path.subarray(prefix.length)),
        count,
      })),
      next: next && escapeBytes(next),
    };
  },
);

const folderShape = v.object({
  prefix: arg.text,
  cursor: arg.optionalText,
  /** The keys whose values the user has asked to see, although they look like secrets. */
  revealed: v.optional(arg.list(arg.text)),
});

export const folder = checked(folderShape, async (context, args) => {
  const prefix = unescaped(args.prefix);
  const { keys, next, ranges, ...page } = await listFolder(centreOf(context), {
    prefix,
    cursor: cursorOf(args),
    revealed: args.revealed?.map(unescaped) ?? [],
  });
  const rows = keys.map(({ key, values, modRevision, digest, lease, type }) => ({
    key: escapeBytes(key),
    name: escapeBytes(key.subarray(prefix.length)),
    revision: modRevision,
    digest,
    hasLease: lease !== 0n,
    isSecret: values.isSecret,
    value: values.hidden === "none" ? shortValue(values.after!) : undefined,
    markedType: type && typeNames[type],
  }));
  return {
    ...page,
    rows: await withTimes(context, rows),
    next: next && escapeBytes(next),
    warnings: hiddenKeyWarnings({ prefix: args.prefix }, ranges),
  };
});

const draftKeyShape = v.object({
  ...keyShape.entries,
  /** The key that will be written, if it overrides this one. */
  target: arg.optionalText,
  /** The draft is empty, because the user has not asked to see the value. */
  hidesValue: arg.flag,
});

/** Returns the whole value for editing in a row, or null if the key does not exist. */
export const rowDraft = checked(draftKeyShape, async (context, args) => {
  const { key, target = key, hidesValue } = args;
  const pair = await revealKey(centreOf(context), { key: unescaped(key) });
  if (pair === undefined) return null;
  const bytes = hidesValue === true ? new Uint8Array() : pair.bytes;
  const plain = draftOf(bytes);
  // A text field would drop carriage returns, and would not show control characters.
  const needsEscapes = plain.encoding === "text" && render(bytes, "Text") !== plain.text;
  return {
    ...(needsEscapes ? draftOf(bytes, "escaped") : plain),
    lease: pair.lease === 0n ? "" : id64Hex(pair.lease),
    modRevision: pair.modRevision,
    help: await readHelp(centreOf(context), unescaped(target)),
  };
});
