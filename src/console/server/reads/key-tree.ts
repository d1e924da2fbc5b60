// One level of the key tree. etcd has no folders, so the listing jumps over the keys inside each one.
import { isOpenEnd, keyAfter } from "../../../base/index.ts";
import { prefixEnd } from "../../../client/wire/index.ts";
import { contains } from "../../../operations/history/index.ts";
import { escapeBytes, unescaped } from "../../../operations/values/index.ts";
import { type Context, rangeOf } from "../context.ts";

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
