// Compares an import with the keys that are already stored. An import never deletes a key, so the items
// of an older, longer list stay, and a program would get them together with the new ones.
import { counted, emptyBytes, equalBytes, latin1FromBytes } from "../../base/index.ts";
import { type Etcd, isPermissionDenied } from "../../client/index.ts";
import type { Plan, Report } from "../history/index.ts";
import {
  combineLayers,
  conditionKindOf,
  type Entry,
  pathOf,
  propertyOf,
  quotedKeys,
  type Tree,
  treeOf,
} from "../settings/index.ts";
import { textOf } from "../values/index.ts";
import type { CombineOptions, FileEntry } from "./combine-files.ts";

interface StoredOptions extends CombineOptions {
  /** The import keeps the keys that exist. */
  readonly ifAbsent?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

interface StoredKeyNote {
  /** Safe to print. */
  readonly text: string;
  /** The keys that the note advises to delete. The caller adds a command for each. */
  readonly obsolete?: readonly string[];
}

interface KeyEntry extends Entry {
  readonly key: Uint8Array;
}

/** Render refuses a prefix with more keys. */
const storedKeysMax = 100_000;
const obsoleteKeysMax = 100;

/** Call this before the import writes. */
export async function storedKeyNotes(
  etcd: Etcd,
  settings: readonly FileEntry[],
  options: StoredOptions,
): Promise<StoredKeyNote[]> {
  if (settings.length === 0) return [];
  const stored = await readStored(etcd, settings, options);
  if (typeof stored !== "string") return compare(stored, settings, options);
  const hasItems = settings.some(({ path }) => /\[\d+\]/.test(propertyOf(path)));
  return hasItems
    ? [{ text: `could not look for list items of an earlier import, because ${stored}` }]
    : [];
}

/** Names the stored values that an import has replaced, which may be a profile's values or someone's edits. */
export function overwriteNotes(plan: Plan, { done, uncertain, revisions }: Report): string[] {
  const changed = [...done, ...uncertain].filter(
    ({ current, wanted }) => current !== undefined && !equalBytes(current.value, wanted!.value),
  );
  if (changed.length === 0) return [];
  const verb = uncertain.length > 0 ? "may have overwritten" : "overwrote";
  const revision = revisions.length > 0 ? revisions[0]! - 1 : plan.revision;
  return [
    `${verb} ${counted(changed.length, "stored value")}, which you can restore from revision ${revision}: ` +
      quotedKeys(changed),
  ];
}

/** Returns the reason if the keys cannot be read. */
async function readStored(
  etcd: Etcd,
  settings: readonly FileEntry[],
  { prefix = emptyBytes, separator = "/", signal }: StoredOptions,
): Promise<KeyEntry[] | string> {
  const target = { prefix: prefix.length > 0 ? prefix : sharedFolder(settings, separator) };
  try {
    const pairs = await etcd
      .list(target, { keysOnly: true, limit: storedKeysMax + 1, signal })
      .all();
    if (pairs.length > storedKeysMax) return "the prefix has more than 100,000 keys";
    return pairs.flatMap(({ keyBytes }) => {
      const name = textOf(keyBytes.subarray(prefix.length));
      return name === undefined ? [] : [{ key: keyBytes, path: pathOf(name, separator) }];
    });
  } catch (error) {
    if (isPermissionDenied(error)) return "you may not read the whole prefix";
    throw error;
  }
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
  imported: readonly KeyEntry[],
  options: StoredOptions,
): StoredKeyNote[] {
  const keepsStored = options.ifAbsent === true;
  const [losing, winning] = keepsStored ? [imported, stored] : [stored, imported];
  const { settings, warnings } = combineLayers([losing, winning]);
  const kept = new Set(settings.map(({ entry }) => latin1FromBytes(entry.key)));
  const surplus = losing.filter(({ key }) => !kept.has(latin1FromBytes(key)));
  const conditions = stored.filter(({ path }) => conditionKindOf(propertyOf(path)) !== undefined);
  const notes = warnings.map(({ text }) => ({ text }));
  if (keepsStored && surplus.length > 0)
    notes.push({
      text: `these keys are added to a list or setting that is already stored, so a program gets a mixture: ${quotedKeys(surplus)}`,
    });
  const tree = treeOf(imported, () => {});
  const importedKeys = new Set(imported.map(({ key }) => latin1FromBytes(key)));
  const colliding = stored.filter(
    ({ key, path }) => collides(path, tree) && !importedKeys.has(latin1FromBytes(key)),
  );
  if (colliding.length > 0)
    notes.push({
      text:
        "these stored keys are a value where the import has a map, or the reverse, so quorate render " +
        `will refuse to write JSON or YAML. If they are obsolete, delete them: ${quotedKeys(colliding)}`,
    });
  return [
    ...notes,
    ...deletionNote(
      "these keys are left over from a list or setting that this import replaces, " +
        "so quorate render would mix them with the new ones or refuse them. If they are obsolete, delete them",
      keepsStored ? [] : surplus,
    ),
    ...deletionNote(
      "a stored condition can make Spring ignore the whole rendered file. " +
        "If the stored settings are right for every environment that renders this prefix, delete it",
      conditions,
    ),
  ];
}

/** Says whether the path ends at a map of the tree, or continues below one of its values. */
function collides(path: readonly string[], tree: Tree<KeyEntry>): boolean {
  let children: Tree<KeyEntry> | undefined = tree;
  for (const part of path) {
    if (children === undefined) return true;
    if (!children.has(part)) return false;
    children = children.get(part)!.children;
  }
  return children !== undefined;
}

function deletionNote(text: string, entries: readonly KeyEntry[]): StoredKeyNote[] {
  if (entries.length === 0) return [];
  const obsolete = entries.slice(0, obsoleteKeysMax).map(({ key }) => textOf(key)!);
  const rest = entries.length - obsolete.length;
  return [{ text: rest > 0 ? `${text}, and import again to see ${rest} more` : text, obsolete }];
}
