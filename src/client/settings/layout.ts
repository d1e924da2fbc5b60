// Turns what a machine was told to read into its sources. It does no I/O.
import { escapeForTerminal, OperationError } from "../../base/index.ts";
import {
  type Definition,
  type EnvironmentName,
  type Layer,
  layerOf,
  memoized,
  NoKeysError,
  parseDefinition,
  type Source,
  sourcesOf,
  type StoredKey,
} from "../../settings/index.ts";

export interface Selection {
  readonly environment?: EnvironmentName | undefined;
  /** With an environment, a prefix comes after the environment's own, and a key is looked for in each of those. */
  readonly sources: readonly Source[];
}

export interface Layout {
  readonly sources: readonly Source[];
  readonly application?: {
    readonly definition: Definition;
    readonly bytes: Uint8Array;
    /** How many of the first sources come from the definition. */
    readonly sourceCount: number;
  };
}

/** The definition is missing, is invalid, or lacks the environment. */
export class DefinitionError extends OperationError {}

/** `bytes` are those of the stored definition. */
export function layoutOf(selection: Selection, bytes: Uint8Array | undefined): Layout {
  if (selection.environment === undefined) return { sources: selection.sources };
  const { app, env } = selection.environment;
  const subject = `the application "${escapeForTerminal(app)}"`;
  if (bytes === undefined) throw new DefinitionError(`${subject} does not exist`);
  const definition = parseDefinition(bytes);
  if ("problem" in definition)
    throw new DefinitionError(`the definition of ${subject} is invalid: ${definition.problem}`);
  const environment = definition.environments.find(({ name }) => name === env);
  if (environment === undefined) {
    const names = definition.environments.map(({ name }) => name).join(", ");
    throw new DefinitionError(
      `${subject} has no environment "${escapeForTerminal(env)}". It has ${names}`,
    );
  }
  const prefixes = sourcesOf(environment);
  const names = selection.sources.filter(({ kind }) => kind === "key");
  const keys = prefixes.flatMap((prefix) =>
    names.map(({ key }): Source => ({ kind: "key", key: prefix.key + key, isOptional: true })),
  );
  const own = names.length > 0 ? keys : prefixes;
  const later = selection.sources.filter(({ kind }) => kind === "prefix");
  return {
    sources: [...own, ...later],
    application: { definition, bytes, sourceCount: own.length },
  };
}

type Keys = readonly (readonly StoredKey[])[];

/** @throws OperationError if a source has too many keys, or if keys that are needed are missing. */
export const layersOf = (layout: Layout, keys: Keys): Layer[] => checkedLayersOf(keys, layout);

const checkedLayersOf = memoized((keys: Keys, { sources, application }: Layout): Layer[] => {
  const layers = sources.map((source, index) => layerOf(source, keys[index]!));
  const count = application?.sourceCount;
  if (count === undefined || layers.slice(0, count).some(({ length }) => length > 0)) return layers;
  const names = sources.slice(0, count).map(({ key }) => `"${escapeForTerminal(key)}"`);
  throw new NoKeysError(`the environment has no settings: there is nothing in ${names.join(", ")}`);
});
