// Combines an environment's prefixes before and after a set of changes. One change can alter other settings
// than its own, so nothing short of this shows its effect.
import { compareBytes, equalBytes, hasPrefix } from "../../base/index.ts";
import { type Definition, type Environment, isFolder, isMark } from "../../settings/index.ts";
import { textOf } from "../values/index.ts";
import { effectiveOf, type EffectiveSettings } from "./effective.ts";
import { layerPrefixesOf } from "./environment-keys.ts";
import type { Application } from "./list.ts";
import { settingNameOf } from "./naming.ts";
import type { PrefixContent, PrefixKey } from "./prefixes.ts";
import { type Place, readersOf } from "./readers.ts";

export interface KeyChange {
  readonly key: Uint8Array;
  /** Undefined deletes the key. */
  readonly wanted: { readonly value: Uint8Array } | undefined;
}

/** A change as one environment sees it. */
export interface SettingChange extends KeyChange {
  readonly prefix: string;
  /** Undefined if the key is not a setting, because it is a folder or a mark, or has no usable name. */
  readonly setting: { readonly name: string; readonly keyName: string } | undefined;
}

export interface ChangedEnvironment {
  readonly application: Application;
  readonly environment: Environment;
  readonly changes: readonly SettingChange[];
}

function settingChangeOf(
  { key, wanted }: KeyChange,
  { definition }: Application,
  prefix: string,
): SettingChange {
  const keyName = textOf(key.subarray(Buffer.byteLength(prefix))) ?? "";
  if (
    keyName === "" ||
    isMark({ key, value: wanted?.value }) ||
    (wanted !== undefined && isFolder({ key, value: wanted.value }))
  )
    return { key, wanted, prefix, setting: undefined };
  return { key, wanted, prefix, setting: { name: settingNameOf(definition, keyName), keyName } };
}

/** Returns the environments that read a changed key, in the order of their definitions. */
export function changedEnvironments(
  applications: readonly Application[],
  changes: readonly KeyChange[],
): ChangedEnvironment[] {
  const changed = new Map<Environment, Place & { changes: SettingChange[] }>();
  for (const change of changes)
    for (const { application, environment, prefix } of readersOf(applications, change.key)) {
      const found = changed.get(environment) ?? { application, environment, changes: [] };
      found.changes.push(settingChangeOf(change, application, prefix));
      changed.set(environment, found);
    }
  return [...new Set([...changed.values()].map(({ application }) => application))]
    .sort((a, b) => applications.indexOf(a) - applications.indexOf(b))
    .flatMap(({ definition }) =>
      definition.environments.flatMap((each) => changed.get(each) ?? []),
    );
}

export function contentAfter(
  content: PrefixContent,
  prefix: Uint8Array,
  changes: readonly KeyChange[],
): PrefixContent {
  const own = changes.filter(({ key }) => hasPrefix(key, prefix));
  if (typeof content === "string" || own.length === 0) return content;
  // The renderer gets the keys in order, which decides the wording of a refusal.
  const sorted = own.toSorted((a, b) => compareBytes(a.key, b.key));
  const keys: PrefixKey[] = [];
  let at = 0;
  for (const { key, wanted } of sorted) {
    while (at < content.length && compareBytes(content[at]!.key, key) <= 0)
      keys.push(content[at++]!);
    if (keys.length > 0 && equalBytes(keys.at(-1)!.key, key)) keys.pop();
    const name = key.subarray(prefix.length);
    if (wanted !== undefined)
      keys.push({ key, name, value: wanted.value, modRevision: 0, lease: 0n });
  }
  return keys.concat(content.slice(at));
}

export interface Transition {
  readonly before: EffectiveSettings;
  readonly after: EffectiveSettings;
}

/** `contents` has one item for each of the environment's prefixes, with that of its secrets. */
export function transitionOf(
  definition: Definition,
  environment: Environment,
  contents: readonly PrefixContent[],
  changes: readonly KeyChange[],
): Transition {
  const prefixes = layerPrefixesOf(environment);
  const changed = contents.map((content, at) =>
    contentAfter(content, Buffer.from(prefixes[at]!), changes),
  );
  return {
    before: effectiveOf(definition, environment, contents),
    after: effectiveOf(definition, environment, changed),
  };
}
