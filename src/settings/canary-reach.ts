// Decides how much of a change or a canary reaches a program, and whether a canary hides another change.
import { encodeUtf8, hasPrefix, latin1FromBytes } from "../base/index.ts";
import type { Patch } from "./canary.ts";
import { pathOf } from "./names.ts";
import { allowTestOf, type LayerEntry, overridingEntries } from "./reach.ts";
import { hashOfKey, type Reading } from "./status.ts";
import { nameInFormat } from "./settings.ts";

type Sources = Pick<Reading, "prefixes" | "keyHashes"> & { readonly separator?: string };
type Path = readonly string[];

/** Returns a function for each source of the machine. It gives a key's path, if the source has that key. */
function pathFindersOf(reading: Sources): ((key: Uint8Array) => Path | undefined)[] {
  const { prefixes, keyHashes, separator = "/" } = reading;
  // In the format raw, each key is a layer with the same single setting.
  if (keyHashes.length > 0)
    return keyHashes.map((hash) => (key) => (hashOfKey(key) === hash ? ["file"] : undefined));
  return prefixes.map((prefix) => {
    const start = encodeUtf8(prefix);
    return (key) =>
      hasPrefix(key, start)
        ? pathOf(String(Buffer.from(key.subarray(start.length))), separator)
        : undefined;
  });
}

type KeyEntry = Omit<LayerEntry, "key" | "path"> & { readonly key: Uint8Array };

/** Returns the entries that each source of the machine has, from those that `candidatesOf` lists for it. */
function entriesOf(reading: Reading, candidatesOf: (layer: number) => readonly KeyEntry[]) {
  return pathFindersOf(reading).map((pathIn, layer) =>
    candidatesOf(layer).flatMap((entry) => {
      const path = pathIn(entry.key);
      return path === undefined ? [] : [{ ...entry, path }];
    }),
  );
}

/** The changes of keys. A key without a value is deleted. */
type Changes = readonly { readonly key: Uint8Array; readonly value?: unknown }[];

const overridingKeys = (reading: Reading, layers: readonly LayerEntry[][]): Uint8Array[] =>
  overridingEntries(layers, nameInFormat(reading)).map(({ key }) => key as Uint8Array);

/** Folders and the marks of types end in a slash, and are no settings. */
const isSetting = ({ key }: { readonly key: Uint8Array }): boolean => key.at(-1) !== 0x2f;

export const readsPatch = (reading: Sources, patch: Changes): boolean =>
  pathFindersOf(reading).some((pathIn) => patch.some(({ key }) => pathIn(key) !== undefined));

export interface Reach {
  readonly state: "delivered" | "skipped" | "overridden" | "unchecked";
  /** The keys that are skipped, or those that override the patch. */
  readonly keys: readonly Uint8Array[];
}

/** `layers` are the machine's patched keys. Keys of the patch that it does not read are left out. */
export function reachOfPatch(reading: Reading, layers: readonly Changes[], patch: Changes): Reach {
  const isAllowed = allowTestOf(reading);
  if (isAllowed === undefined) return { state: "unchecked", keys: [] };
  const changed = patch
    .filter(isSetting)
    .map(({ key, value }) => ({ key, isChanged: true, isDeleted: value === undefined }));
  const names = new Set(patch.map(({ key }) => latin1FromBytes(key)));
  const read = entriesOf(reading, (layer) => [
    ...changed,
    ...layers[layer]!.filter(
      (each) => isSetting(each) && !names.has(latin1FromBytes(each.key)),
    ).map(({ key }) => ({ key, isChanged: false })),
  ]);
  const allowed = read.map((entries) => entries.filter(({ path }) => isAllowed(path)));
  const arriving = new Set(allowed.flat().map(({ key }) => key));
  const skipped = read.flat().filter(({ key, isChanged }) => isChanged && !arriving.has(key));
  if (skipped.length > 0) return { state: "skipped", keys: skipped.map(({ key }) => key) };
  const keys = overridingKeys(reading, allowed);
  return { state: keys.length > 0 ? "overridden" : "delivered", keys };
}

/** Returns true if a machine that has the patch lacks the stored value of one of the keys because of it. */
export function isHiddenByPatch(
  reading: Reading,
  keys: readonly Uint8Array[],
  patch: Patch,
): boolean {
  const names = new Set(keys.map((key) => latin1FromBytes(key)));
  const replaced = patch.filter(({ key }) => names.has(latin1FromBytes(key)));
  if (readsPatch(reading, replaced)) return true;
  const candidates = [
    ...keys.map((key) => ({ key, isChanged: true })),
    ...patch
      .filter(({ value }) => value !== undefined)
      .map(({ key }) => ({ key, isChanged: false })),
  ];
  return (
    overridingKeys(
      reading,
      entriesOf(reading, () => candidates),
    ).length > 0
  );
}
