// Compares an import with the keys that are already stored. It deletes only the surplus items of a list that
// has become shorter. Other keys that a program would get together with the new ones are reported.
import { counted, emptyBytes, latin1FromBytes } from "../../base/index.ts";
import { type Etcd, isPermissionDenied } from "../../client/index.ts";
import { foldMarkChanges, readMarks } from "../type-marks/index.ts";
import type { KeyPlan, Report, WantedKey } from "../changes/index.ts";
import { withPairs } from "../ranges/index.ts";
import {
  combineLayers,
  conditionKindOf,
  type Entry,
  isMark,
  isPlaceholder,
  isSameValue,
  isWholeMap,
  markedTypeOf,
  pathOf,
  propertyOf,
  quotedKey,
  quotedKeys,
  storedTypeOf,
  surplusItems,
  type Tree,
  treeOf,
  wholeMapError,
} from "../../settings/index.ts";
import { textOf } from "../values/index.ts";
import {
  type CombinedFiles,
  type CombineOptions,
  type FileEntry,
  typedEntryOf,
} from "./combine-files.ts";
import { listNote, type Note } from "./notes.ts";
import { keyNames } from "./omitted-keys.ts";

interface StoredOptions extends CombineOptions {
  /** The import keeps the keys that exist. */
  readonly ifAbsent?: boolean | undefined;
  readonly revision?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

interface KeyEntry extends Entry {
  readonly key: Uint8Array;
}

/** Render refuses a prefix with more keys. */
const storedKeysMax = 100_000;
const obsoleteKeysMax = 100;

interface StoredComparison {
  /** To be planned together with the imported keys. */
  readonly deletions: readonly WantedKey[];
  /** The import does not replace an excluded key, so no note advises deleting it. */
  readonly notesOf: (isExcluded: (key: Uint8Array) => boolean) => readonly Note[];
}

/**
 * Call this before the import writes.
 *
 * @throws OperationError if a map would be both one value and separate keys.
 */
export async function compareWithStored(
  etcd: Etcd,
  combined: CombinedFiles,
  options: StoredOptions,
): Promise<StoredComparison> {
  const { keys, settings } = combined;
  if (settings.length === 0 || options.asWritten === true)
    return { deletions: [], notesOf: () => [] };
  const stored = await readStored(etcd, settings, options);
  if (typeof stored === "string") {
    const hasItems = settings.some(({ path }) => /\[\d+\]/.test(propertyOf(path)));
    const text = `could not look for list items of an earlier import, because ${stored}`;
    return { deletions: [], notesOf: () => (hasItems ? [{ kind: "stored", text }] : []) };
  }
  // A record among the files may name such an item.
  const written = keyNames(keys);
  const items = options.ifAbsent === true ? [] : surplusItems(stored, settings);
  const surplus = new Set(items.filter(({ key }) => !written.has(latin1FromBytes(key))));
  const others = stored.filter((entry) => !surplus.has(entry));
  checkNothingBelowMaps(others, settings, options);
  const filled = await filledPlaceholders(etcd, others, settings, options);
  const remaining = others.filter((entry) => !filled.has(entry));
  return {
    deletions: [...surplus].map(({ key }) => ({ key, value: undefined })),
    notesOf: (isExcluded) => compare(remaining, combined, { ...options, isExcluded }),
  };
}

/** Names the stored values that an import has replaced or deleted, which may be a profile's values or someone's edits. */
export function overwriteNotes(plan: KeyPlan, { done, uncertain, revisions }: Report): string[] {
  const changes = foldMarkChanges([...done, ...uncertain]);
  const overwritten = changes.filter(
    ({ current, wanted }) => current && wanted && !isSameValue(current, wanted),
  );
  // A file of records may lack the marks, as the output of `etcdctl get KEY` does.
  const unmarked = overwritten.filter(
    ({ current, wanted }) =>
      current!.type !== undefined &&
      markedTypeOf(wanted!.value, [current!.type]) !== undefined &&
      storedTypeOf(wanted!) !== current!.type,
  );
  const deleted = changes.filter(({ wanted }) => wanted === undefined);
  const revision = revisions.length > 0 ? revisions[0]! - 1 : plan.revision;
  const noteOf = (verb: string, noun: string, keys: readonly Pick<Entry, "key">[]): string[] =>
    keys.length === 0
      ? []
      : [
          `${verb} ${counted(keys.length, noun)}, which you can restore from revision ${revision}: ${quotedKeys(keys)}`,
        ];
  const isCertain = uncertain.length === 0;
  return [
    ...noteOf(isCertain ? "overwrote" : "may have overwritten", "stored value", overwritten),
    ...noteOf(
      isCertain ? "changed the type of" : "may have changed the type of",
      "value",
      unmarked,
    ),
    ...noteOf(isCertain ? "deleted" : "may have deleted", "surplus list item", deleted),
  ];
}

/** Returns the reason if the keys cannot be read. */
async function readStored(
  etcd: Etcd,
  settings: readonly FileEntry[],
  { prefix = emptyBytes, separator = "/", revision, signal }: StoredOptions,
): Promise<KeyEntry[] | string> {
  const target = { prefix: prefix.length > 0 ? prefix : sharedFolder(settings, separator) };
  try {
    const pairs = await etcd
      .list(target, { keysOnly: true, limit: storedKeysMax + 1, revision, signal })
      .all();
    if (pairs.length > storedKeysMax) return "the prefix has more than 100,000 keys";
    return pairs.flatMap(({ keyBytes }) => {
      const name = textOf(keyBytes.subarray(prefix.length));
      return name === undefined || isMark({ key: keyBytes })
        ? []
        : [{ key: keyBytes, path: pathOf(name, separator) }];
    });
  } catch (error) {
    if (isPermissionDenied(error)) return "you may not read the whole prefix";
    throw error;
  }
}

function checkNothingBelowMaps(
  stored: readonly KeyEntry[],
  imported: readonly FileEntry[],
  { separator = "/" }: StoredOptions,
): void {
  const maps = imported.filter((entry) => isWholeMap(typedEntryOf(entry), separator));
  const tree = treeOf(maps, () => {});
  const below = stored.filter(({ path }) => collisionOf(path, tree) === "below-value");
  if (below.length === 0) return;
  const map = maps.find(({ path }) => path.every((part, at) => part === below[0]!.path[at]))!;
  const folder = quotedKey({ key: textOf(map.key)! + separator });
  const remedy = `Delete the stored keys below ${folder} first, keep them separate with quorate import --as-written`;
  throw wholeMapError(map, below[0]!, remedy);
}

/** Returns the stored empty maps and nulls that give way to imported keys below them. */
async function filledPlaceholders(
  etcd: Etcd,
  stored: readonly KeyEntry[],
  imported: readonly FileEntry[],
  { separator = "/", revision, signal }: StoredOptions,
): Promise<Set<KeyEntry>> {
  const tree = treeOf(imported, () => {});
  const above = stored.filter(({ path }) => collisionOf(path, tree) === "above");
  const marks = await readMarks(etcd, above, { revision, signal });
  const filled = new Set<KeyEntry>();
  for await (const [entry, pair] of withPairs(etcd, above, { revision, signal })) {
    if (pair === undefined) continue;
    const typed = { value: pair.bytes, type: marks.typeOf(entry.key, pair.bytes) };
    if (isPlaceholder(typed)) filled.add(entry);
    else if (isWholeMap(typed, separator)) {
      const below = imported.find(({ path }) => entry.path.every((part, at) => part === path[at]))!;
      throw wholeMapError(entry, below, "Delete the stored map first");
    }
  }
  return filled;
}

/** Without a prefix, the file's keys are complete, and the rest of the cluster is of no interest. */
function sharedFolder(settings: readonly FileEntry[], separator: string): Uint8Array {
  const parts = settings[0]!.path.slice(0, -1);
  for (const { path } of settings) {
    const differing = parts.findIndex(
      (part, index) => part !== path[index] || index === path.length - 1,
    );
    if (differing >= 0) parts.length = differing;
  }
  return Buffer.from(parts.map((part) => part + separator).join(""));
}

function compare(
  stored: readonly KeyEntry[],
  { keys, settings: imported, stillSet }: CombinedFiles,
  options: StoredOptions & { readonly isExcluded: (key: Uint8Array) => boolean },
): Note[] {
  const keepsStored = options.ifAbsent === true;
  const [losing, winning] = keepsStored ? [imported, stored] : [stored, imported];
  const { settings, warnings } = combineLayers<KeyEntry>([losing, winning]);
  const kept = new Set(settings.map(({ entry }) => latin1FromBytes(entry.key)));
  const surplus = losing.filter(({ key }) => !kept.has(latin1FromBytes(key)));
  // A program may read a key that a file still sets, so no note may advise deleting it.
  const needed = keyNames([...keys, ...stillSet]);
  const mayDelete = ({ key }: KeyEntry): boolean =>
    !needed.has(latin1FromBytes(key)) && !options.isExcluded(key);
  const omitted = keyNames(stillSet);
  const stale = stored.filter(({ key }) => omitted.has(latin1FromBytes(key)));
  const tree = treeOf(imported, () => {});
  const colliding = (...kinds: Collision[]): KeyEntry[] =>
    stored.filter(({ path }) => kinds.includes(collisionOf(path, tree))).filter(mayDelete);
  return [
    ...warnings.map(({ text }): Note => ({ kind: "override", text })),
    ...listNote(
      "stored",
      "these keys are added to a list or setting that is already stored, so a program gets a mixture",
      keepsStored ? surplus : [],
    ),
    ...listNote(
      "stored",
      "these stored keys are a value where the import has a map, or the reverse, so quorate render " +
        "will refuse to write JSON or YAML. If they are obsolete, delete them",
      colliding("above", "below-value"),
    ),
    ...deletionNote(
      "the import has an empty map or null here, which does not remove these stored keys. " +
        "If they are obsolete, delete them",
      colliding("below-placeholder"),
    ),
    ...listNote(
      "stored",
      "a file sets these stored keys, but they are not updated, " +
        "and quorate render would mix them with the new ones or refuse them",
      stale.filter((entry) => !isCondition(entry)),
    ),
    ...listNote(
      "stored",
      `${conditionWarning} (see "Limits with Spring" in docs/reference/render.md), and this import does not update it`,
      stale.filter(isCondition),
    ),
    ...deletionNote(
      "these keys are left over from a list or setting that this import replaces, " +
        "so quorate render would mix them with the new ones or refuse them. " +
        "If your programs still read them, use quorate import --as-written, or --format env for TOML without tables. If they are obsolete, delete them",
      keepsStored ? [] : surplus.filter(mayDelete),
    ),
    ...deletionNote(
      `${conditionWarning}. ` +
        "If the stored settings are right for every environment that renders this prefix, delete it",
      stored.filter(isCondition).filter(mayDelete),
    ),
  ];
}

const conditionWarning = "a stored condition can make Spring ignore the whole rendered file";

const isCondition = ({ path }: KeyEntry): boolean =>
  conditionKindOf(propertyOf(path)) !== undefined;

type Collision = "none" | "above" | "below-value" | "below-placeholder";

/** Says whether the path ends at a map of the tree, or continues below one of its values. */
function collisionOf(path: readonly string[], tree: Tree<FileEntry>): Collision {
  let children = tree;
  for (const [depth, part] of path.entries()) {
    const node = children.get(part);
    if (node === undefined) return "none";
    if (node.children !== undefined) {
      children = node.children;
      continue;
    }
    if (depth === path.length - 1) return "none";
    const { value, type } = node.setting.wanted;
    return isPlaceholder({ value: value!, type }) ? "below-placeholder" : "below-value";
  }
  return "above";
}

function deletionNote(text: string, entries: readonly KeyEntry[]): Note[] {
  if (entries.length === 0) return [];
  const obsolete = entries.slice(0, obsoleteKeysMax).map(({ key }) => textOf(key)!);
  const rest = entries.length - obsolete.length;
  return [
    {
      kind: "stored",
      text: rest > 0 ? `${text}, and import again to see ${rest} more` : text,
      obsolete,
    },
  ];
}
