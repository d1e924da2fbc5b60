// The settings that a machine of one environment would get. The rules for names and overrides, and the
// reasons for a refusal, are those of the renderer.
import { latin1FromBytes, OperationError } from "../../base/index.ts";
import {
  combineLayers,
  type Definition,
  type Environment,
  hasVariables,
  pathOf,
  propertyOf,
  settingKeysOf,
  type ValueType,
  variableNameOf,
} from "../../settings/index.ts";
import { renderLayers } from "../render/index.ts";
import { textOf } from "../values/index.ts";
import { isOfSecrets, layerPrefixesOf, ownPrefixOf } from "./environment-keys.ts";
import { isWholeFile, namingOf, settingNameOf } from "./naming.ts";
import type { PrefixContent, PrefixKey, PrefixReader, WhyUnread } from "./prefixes.ts";

export interface EffectiveSetting {
  /** Identifies the setting across environments and spellings. */
  readonly name: string;
  /** Its place in the object that the program gets. */
  readonly path: readonly string[];
  /** The stored key that gives the value, which is `prefix` followed by `keyName`. */
  readonly key: Uint8Array;
  readonly prefix: string;
  readonly keyName: string;
  readonly value: Uint8Array;
  /** The type that the key's mark names. Without one, the spelling decides. */
  readonly type?: ValueType | undefined;
  /** 0 for a value that a previewed change would write. */
  readonly modRevision: number;
  readonly lease: bigint;
  /** The prefix is neither the environment's own nor that of its secrets. */
  readonly isInherited: boolean;
  /** The prefix is that of the environment's secrets. */
  readonly isStoredAsSecret: boolean;
}

export type Cell =
  | ({ readonly state: "set" } & EffectiveSetting)
  | { readonly state: "absent" }
  /** A prefix that could not be read may set or override it. `isSecret` is set if the name is listed. */
  | { readonly state: "not-readable"; readonly isSecret?: true };

export interface EffectiveSettings {
  readonly environment: Environment;
  /** By name. A setting is left out if an unread prefix could override it. */
  readonly settings: ReadonlyMap<string, EffectiveSetting>;
  /** The type of each marked key, by the key's Latin-1 text. It also has the overridden ones. */
  readonly markedTypes: ReadonlyMap<string, ValueType>;
  readonly unread: readonly { readonly prefix: string; readonly why: WhyUnread }[];
  /** The prefix for secrets could not be read. The other values are true, because a name is never both. */
  readonly hasUnreadSecrets: boolean;
  /** Those that are not optional, so that `render` refuses them. */
  readonly emptyPrefixes: readonly string[];
  /** No prefix that could be read has a setting. */
  readonly isEmpty: boolean;
  /** Why `render` would write nothing. If a prefix is unread, undefined means unknown. */
  readonly refusal: string | undefined;
}

export function cellOf({ settings, unread }: EffectiveSettings, name: string): Cell {
  const setting = settings.get(name);
  if (setting !== undefined) return { state: "set", ...setting };
  return { state: unread.length > 0 ? "not-readable" : "absent" };
}

function refusalOf(
  { format, separator, keepCase, refuseExpansion }: Definition,
  layers: readonly (readonly PrefixKey[])[],
): string | undefined {
  // This format takes single keys, and accepts any bytes.
  if (format === "raw") return undefined;
  try {
    const defaults = { isAllStrings: false, envPrefix: "", allowed: [] };
    renderLayers(layers, {
      ...defaults,
      format,
      separator,
      keepsCase: keepCase,
      refusesExpansion: refuseExpansion,
      // Only a machine knows which runtime variables it permits. So only writing one counts against it.
      allowedRuntime: (hasVariables(format) ? layers : [])
        .flatMap((layer) => entriesOf(layer, separator))
        .filter(({ modRevision }) => modRevision > 0)
        .map(({ path }) => variableNameOf(propertyOf(path), { keepsCase: keepCase })),
    });
    return undefined;
  } catch (error) {
    if (!(error instanceof OperationError)) throw error;
    return error.message;
  }
}

/** A key without a usable name is left out. It makes `render` refuse, but the other settings are still shown. */
const entriesOf = (layer: readonly PrefixKey[], separator: string) =>
  layer.flatMap((stored) => {
    const keyName = textOf(stored.name) ?? "";
    return keyName === "" ? [] : [{ ...stored, keyName, path: pathOf(keyName, separator) }];
  });

function settingsOf(
  definition: Definition,
  environment: Environment,
  layers: readonly (readonly PrefixKey[])[],
  lastUnread: number,
): Map<string, EffectiveSetting> {
  const layerPrefixes = layerPrefixesOf(environment);
  const entries = layers.map((layer) => entriesOf(layer, definition.separator));
  const isFile = ({ keyName }: { keyName: string }): boolean => isWholeFile(definition, keyName);
  const combined = combineLayers(
    entries.map((layer) => layer.filter((entry) => !isFile(entry))),
    namingOf(definition),
  );
  // Only the same key overrides a whole file.
  const files = entries.flatMap((layer, at) =>
    layer.filter(isFile).map((entry) => ({ entry, first: entry, layer: at })),
  );
  const settings = new Map<string, EffectiveSetting>();
  for (const { entry, first, layer } of [...combined.settings, ...files]) {
    if (layer < lastUnread) continue;
    const { key, keyName, value, type, modRevision, lease } = entry;
    const name = settingNameOf(definition, keyName);
    const prefix = layerPrefixes[layer]!;
    const isStoredAsSecret = isOfSecrets({ environment, prefix });
    const isInherited = prefix !== ownPrefixOf(environment) && !isStoredAsSecret;
    settings.set(name, {
      key,
      prefix,
      keyName,
      modRevision,
      lease,
      name,
      path: first.path,
      value,
      type,
      isInherited,
      isStoredAsSecret,
    });
  }
  return settings;
}

/**
 * `contents` has one item for each prefix of the environment, and may end with its secrets. The settings
 * are combined, and rendered, only for a caller that asks for them.
 */
export function effectiveOf(
  definition: Definition,
  environment: Environment,
  contents: readonly PrefixContent[],
): EffectiveSettings {
  const { prefixes, optional = [] } = environment;
  const settingContents = contents.slice(0, prefixes.length);
  const layers = contents.map((content) =>
    typeof content === "string" ? [] : settingKeysOf(content),
  );
  const lastUnread = settingContents.findLastIndex((content) => typeof content === "string");
  let settings: ReadonlyMap<string, EffectiveSetting> | undefined;
  let rendered: { readonly refusal: string | undefined } | undefined;
  return {
    environment,
    get settings() {
      return (settings ??= settingsOf(definition, environment, layers, lastUnread));
    },
    markedTypes: new Map(
      layers
        .flatMap((layer) => layer.filter(({ type }) => type !== undefined))
        .map(({ key, type }) => [latin1FromBytes(key), type!]),
    ),
    hasUnreadSecrets: typeof contents[prefixes.length] === "string",
    unread: settingContents.flatMap((why, at) =>
      typeof why === "string" ? [{ prefix: prefixes[at]!, why }] : [],
    ),
    emptyPrefixes: prefixes.filter(
      (prefix, at) =>
        typeof contents[at] !== "string" && layers[at]!.length === 0 && !optional.includes(prefix),
    ),
    isEmpty: layers.every((layer) => layer.length === 0),
    get refusal() {
      // An unread prefix may override the key that an earlier one would be refused for.
      rendered ??= { refusal: refusalOf(definition, layers.slice(lastUnread + 1)) };
      return rendered.refusal;
    },
  };
}

export const readEffective = async (
  reader: PrefixReader,
  definition: Definition,
  environment: Environment,
): Promise<EffectiveSettings> =>
  effectiveOf(definition, environment, await reader.read(layerPrefixesOf(environment)));
