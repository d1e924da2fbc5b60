// Turns layers into the content of a file.
import { OperationError } from "../connection/index.ts";
import { envText } from "./env.ts";
import type { Layer } from "./layers.ts";
import { jsonText, yamlText } from "./nested.ts";
import { propertiesText } from "./properties.ts";
import { mergeLayers, quotedKey, replacedListNotes, spellingNotes, valueText } from "./settings.ts";
import { isCompactList, isList } from "../settings/index.ts";
import { type VariableOptions, variablesOf } from "./variables.ts";

export const renderFormats = ["env", "properties", "json", "yaml", "raw"] as const;
type RenderFormat = (typeof renderFormats)[number];

export interface RenderOptions extends VariableOptions {
  readonly format: RenderFormat;
  /** JSON and YAML get no numbers, booleans or lists. */
  readonly isAllStrings: boolean;
}

interface Rendered {
  readonly content: Uint8Array;
  /** What a person should know about the content. Safe to print. */
  readonly notes: readonly string[];
}

export function formatOfFile(name: string): RenderFormat | undefined {
  if (/\.properties$/i.test(name)) return "properties";
  if (/\.json$/i.test(name)) return "json";
  if (/\.ya?ml$/i.test(name)) return "yaml";
  return /\.env$|^\.env\./i.test(name) ? "env" : undefined;
}

/** @throws OperationError for keys that collide, and for a name or value that the format cannot hold. */
export function renderLayers(layers: readonly Layer[], options: RenderOptions): Rendered {
  const { format, separator } = options;
  if (format === "raw") return renderRaw(layers);
  if (format === "env") return renderEnv(layers, options);
  const naming = { separator, nameOf: (property: string) => property };
  const settings = mergeLayers(layers, naming);
  const lists = settings.filter((setting) => isList(valueText(setting)));
  if (format === "properties") {
    const notes = lists.map(
      (list) => `${quotedKey(list)} is written as text, because only JSON and YAML have lists`,
    );
    return {
      content: Buffer.from(propertiesText(settings)),
      notes: [...spellingNotes(settings), ...notes],
    };
  }
  const notes = lists
    .filter((list) => !options.isAllStrings && !isCompactList(valueText(list)))
    .map(
      (list) =>
        `${quotedKey(list)} is written as a string. To get a list, store it as compact JSON, such as ["a","b"]`,
    );
  const write = format === "json" ? jsonText : yamlText;
  return {
    content: Buffer.from(write(settings, options)),
    notes: [...spellingNotes(settings), ...replacedListNotes(layers, settings, naming), ...notes],
  };
}

function renderRaw(layers: readonly Layer[]): Rendered {
  const last = layers.flat().at(-1);
  if (last === undefined) throw new OperationError("none of the keys exists");
  return { content: last.value, notes: [] };
}

function renderEnv(layers: readonly Layer[], options: VariableOptions): Rendered {
  const { variables, notes } = variablesOf(layers, options);
  if (variables.length === 0 && layers.some((layer) => layer.length > 0))
    throw new OperationError(
      `no key matches --allow ${options.allowed.join(",")}, so the file would be empty`,
    );
  for (const variable of variables.filter(({ value }) => value.includes("${")))
    notes.push(
      `${quotedKey(variable)} contains \${, which python-dotenv expands unless interpolate=False`,
    );
  return { content: Buffer.from(envText(variables)), notes };
}
