// Finding keys and reading their values.
import { id64Hex, isOpenEnd, keyAfter } from "../../../base/index.ts";
import { prefixEnd } from "../../../client/wire/index.ts";
import { contains } from "../../../operations/history/index.ts";
import { exporter, type ExportFormat, exportFormats } from "../../../operations/transfer/index.ts";
import {
  draftOf,
  type Format,
  formatted,
  escapeBytes,
  unescaped,
} from "../../../operations/values/index.ts";
import { keyMentions, valueMentions } from "../change-filter.ts";
import { type Context, currentRevision, rangeOf, type Selection } from "../context.ts";
import { commandsFor, getRecipe } from "../recipes.ts";

const matchesMax = 100;
const searchPageMs = 5000;

export async function search(
  context: Context,
  { text, mode, cursor }: { text: string; mode: string; cursor?: string | undefined },
): Promise<{ items: TreeEntry[]; next?: string }> {
  const { etcd, signal, clock } = context;
  const range = rangeOf(context, { prefix: mode === "prefix" ? text : "" });
  const from = cursor === undefined ? range.from : unescaped(cursor);
  const untilMs = clock.nowMs() + searchPageMs;
  const items: TreeEntry[] = [];
  for await (const { keyBytes, bytes } of etcd.list(
    { ...range, from },
    { keysOnly: mode !== "value", signal },
  )) {
    if (
      mode === "prefix" ||
      (mode === "value" ? valueMentions(bytes, text) : keyMentions(keyBytes, text))
    )
      items.push({ path: escapeBytes(keyBytes), name: escapeBytes(keyBytes) });
    if (items.length === matchesMax || clock.nowMs() > untilMs)
      return { items, next: escapeBytes(keyAfter(keyBytes)) };
  }
  return { items };
}

/** Null when the key does not exist. */
export async function value(
  context: Context,
  { key, format }: { key: string; format?: Format | undefined },
) {
  const pair = await context.etcd.get(unescaped(key), { signal: context.signal });
  if (pair === undefined) return null;
  const { bytes, version, createRevision, modRevision, lease } = pair;
  return {
    version,
    createRevision,
    modRevision,
    lease: lease === 0n ? "" : id64Hex(lease),
    size: bytes.length,
    ...formatted(bytes, format),
    draft: draftOf(bytes),
    commands: commandsFor(context, getRecipe(pair.keyBytes)),
  };
}

export async function valueAsFile(
  { etcd, downloads }: Context,
  { key }: { key: string },
): Promise<string> {
  const pair = await etcd.get(unescaped(key));
  if (pair === undefined) throw new Error("The key no longer exists.");
  return downloads.offer({
    fileName: `value-${pair.modRevision}.bin`,
    async *contents() {
      yield pair.bytes;
    },
  });
}

export async function exportKeys(
  context: Context,
  { selection, format }: { selection: Selection; format: ExportFormat },
): Promise<string> {
  if (!exportFormats.includes(format)) throw new Error("There is no such format. Reload the page.");
  const { header, textOf } = exporter(format);
  const range = rangeOf(context, selection);
  const revision = await currentRevision(context, range);
  return context.downloads.offer({
    fileName: `keys-${revision}.${format}`,
    async *contents() {
      yield header;
      for await (const { pairs } of context.etcd.list(range, { revision }).pages())
        yield pairs.map(textOf).join("");
    },
  });
}

// One level of the key tree. etcd has no folders, so the listing jumps over the keys inside each one.
export interface TreeEntry {
  /** The whole key, or a folder's prefix. */
  readonly path: string;
  readonly name: string;
  /** The keys in a folder; undefined for a key. */
  readonly count?: number | undefined;
}

const treeEntriesMin = 10;
const treeEntriesMax = 100;
const treePageMs = 250;

interface Level {
  readonly prefix: string;
  readonly separator: string;
  /** The `next` of the page before. */
  readonly cursor?: string | undefined;
}

export async function tree(
  context: Context,
  level: Level,
): Promise<{ items: TreeEntry[]; next?: string }> {
  const { etcd, signal, clock } = context;
  const [prefix, separator] = [unescaped(level.prefix), unescaped(level.separator)];
  const range = rangeOf(context, level);
  const untilMs = clock.nowMs() + treePageMs;
  const entries = new Map<string, TreeEntry>();
  const add = (path: Uint8Array, count?: number): unknown =>
    entries.set(escapeBytes(path), {
      path: escapeBytes(path),
      name: escapeBytes(path.subarray(prefix.length)),
      count,
    });
  let from: Uint8Array = level.cursor === undefined ? range.from : unescaped(level.cursor);
  do {
    const limit = treeEntriesMax - entries.size;
    const { pairs, count } = await etcd
      .list({ ...range, from }, { keysOnly: true, limit, signal })
      .first();
    let folder: Uint8Array | undefined;
    for (const { keyBytes } of pairs) {
      folder = folderOf(keyBytes, prefix, separator);
      add(folder ?? keyBytes, folder && (entries.get(escapeBytes(folder))?.count ?? 0) + 1);
      from = folder === undefined ? keyAfter(keyBytes) : prefixEnd(folder);
    }
    if (count === pairs.length) return { items: [...entries.values()] };
    if (folder !== undefined)
      add(folder, await etcd.count(rangeOf(context, { prefix: escapeBytes(folder) }), { signal }));
    if (isOpenEnd(from) || !contains(range, from)) return { items: [...entries.values()] };
  } while (
    entries.size < treeEntriesMax &&
    (entries.size < treeEntriesMin || clock.nowMs() < untilMs)
  );
  return { items: [...entries.values()], next: escapeBytes(from) };
}

/** A separator at the very start of a key makes no folder of its own. */
function folderOf(
  key: Uint8Array,
  prefix: Uint8Array,
  separator: Uint8Array,
): Uint8Array | undefined {
  const at =
    separator.length === 0 ? -1 : Buffer.from(key).indexOf(separator, Math.max(prefix.length, 1));
  return at < 0 ? undefined : key.subarray(0, at + separator.length);
}
