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
} from "../../settings/index.ts";
import { textOf } from "../../values/index.ts";
import type { CombinedFiles, CombineOptions, FileEntry } from "./combine-files.ts";
import { listNote, type Note } from "./notes.ts";
import { keyNames } from "./omitted-keys.ts";

interface StoredOptions extends CombineOptions {
  /** The import keeps the keys that exist. */
  readonly ifAbsent?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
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
  combined: CombinedFiles,
  options: StoredOptions,
): Promise<Note[]> {
  const { settings } = combined;
  if (settings.length === 0 || options.asWritten === true) return [];
  const stored = await readStored(etcd, settings, options);
  if (typeof stored !== "string") return compare(stored, combined, options);
  const hasItems = settings.some(({ path }) => /\[\d+\]/.test(propertyOf(path)));
  return hasItems
    ? [
        {
          kind: "stored",
          text: `could not look for list items of an earlier import, because ${stored}`,
        },
      ]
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
  { keys, settings: imported, stillSet }: CombinedFiles,
  options: StoredOptions,
): Note[] {
  const keepsStored = options.ifAbsent === true;
  const [losing, winning] = keepsStored ? [imported, stored] : [stored, imported];
  const { settings, warnings } = combineLayers<KeyEntry>([losing, winning]);
  const kept = new Set(settings.map(({ entry }) => latin1FromBytes(entry.key)));
  const surplus = losing.filter(({ key }) => !kept.has(latin1FromBytes(key)));
  // A program may read a key that a file still sets, so no note may advise deleting it.
  const needed = keyNames([...keys, ...stillSet]);
  const mayDelete = ({ key }: KeyEntry): boolean => !needed.has(latin1FromBytes(key));
  const omitted = keyNames(stillSet);
  const stale = stored.filter(({ key }) => omitted.has(latin1FromBytes(key)));
  const tree = treeOf(imported, () => {});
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
      stored.filter(({ path }) => collides(path, tree)).filter(mayDelete),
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
        "If your programs still read them, use quorate import --as-written. If they are obsolete, delete them",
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
