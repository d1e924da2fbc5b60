// Decides how much of a canary's patch reaches a program, and whether it hides another change.
import { encodeUtf8, hasPrefix, latin1FromBytes } from "../base/index.ts";
import type { Patch } from "./canary.ts";
import type { Layer } from "./layers.ts";
import { pathOf } from "./names.ts";
import { allowTestOf, type LayerEntry, overridingEntries } from "./reach.ts";
import { hashOfKey, type Renderer } from "./report.ts";
import { nameInFormat } from "./settings.ts";

type Path = readonly string[];

/** Returns a function for each source of the renderer. It gives a key's path, if the source has that key. */
function pathFindersOf(renderer: Renderer): ((key: Uint8Array) => Path | undefined)[] {
  const { prefixes, keyHashes, separator = "/" } = renderer;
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

/** Returns the entries that each source of the renderer has, from those that `candidatesOf` lists for it. */
function entriesOf(renderer: Renderer, candidatesOf: (layer: number) => readonly KeyEntry[]) {
  return pathFindersOf(renderer).map((pathIn, layer) =>
    candidatesOf(layer).flatMap((entry) => {
      const path = pathIn(entry.key);
      return path === undefined ? [] : [{ ...entry, path }];
    }),
  );
}

const isOverridden = (renderer: Renderer, layers: readonly LayerEntry[][]): boolean =>
  overridingEntries(
    layers,
    nameInFormat({ format: renderer.format ?? "json", keepsCase: renderer.keepsCase ?? false }),
  ).length > 0;

const entriesOfPatch = (patch: Patch): KeyEntry[] =>
  patch.map(({ key, value }) => ({ key, isChanged: true, isDeleted: value === undefined }));

export const readsPatch = (renderer: Renderer, patch: Patch): boolean =>
  pathFindersOf(renderer).some((pathIn) => patch.some(({ key }) => pathIn(key) !== undefined));

/** `layers` are the renderer's patched keys. Keys of the patch that it does not read are left out. */
export function reachOfPatch(
  renderer: Renderer,
  layers: readonly Layer[],
  patch: Patch,
): "delivered" | "skipped" | "overridden" {
  const changed = entriesOfPatch(patch);
  const names = new Set(patch.map(({ key }) => latin1FromBytes(key)));
  const read = entriesOf(renderer, (layer) => [
    ...changed,
    ...layers[layer]!.filter(({ key }) => !names.has(latin1FromBytes(key))).map(({ key }) => ({
      key,
      isChanged: false,
    })),
  ]);
  // Only a stored report leaves out the list, and a machine passes its own.
  const isAllowed = allowTestOf(renderer)!;
  const allowed = read.map((entries) => entries.filter(({ path }) => isAllowed(path)));
  const arriving = new Set(allowed.flat().map(({ key }) => key));
  if (read.flat().some(({ key, isChanged }) => isChanged && !arriving.has(key))) return "skipped";
  return isOverridden(renderer, allowed) ? "overridden" : "delivered";
}

/** Returns true if a renderer that has the patch lacks the stored value of one of the keys because of it. */
export function isHiddenByPatch(
  renderer: Renderer,
  keys: readonly Uint8Array[],
  patch: Patch,
): boolean {
  const names = new Set(keys.map((key) => latin1FromBytes(key)));
  const replaced = patch.filter(({ key }) => names.has(latin1FromBytes(key)));
  if (readsPatch(renderer, replaced)) return true;
  const candidates = [
    ...keys.map((key) => ({ key, isChanged: true })),
    ...patch
      .filter(({ value }) => value !== undefined)
      .map(({ key }) => ({ key, isChanged: false })),
  ];
  return isOverridden(
    renderer,
    entriesOf(renderer, () => candidates),
  );
}
