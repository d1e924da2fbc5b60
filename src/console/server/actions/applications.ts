// Declaring an application, and remembering the settings that differ on purpose. Both write only its definition.
import { isDeepStrictEqual } from "node:util";
import * as v from "valibot";
import { errorText } from "../../../base/index.ts";
import type { Pair } from "../../../client/index.ts";
import {
  applicationsPrefix,
  definitionKeyOf,
  encodeDefinition,
  type Environment,
  markRuleOf,
  parseDefinition,
  parseSchema,
  prefixesOf,
  schemaKeyOf,
  settingNameOf,
  whyInvalidName,
} from "../../../configuration/applications/index.ts";
import {
  commit,
  currentOf,
  keysWrittenSince,
  mayHideKeys,
  type Permissions,
} from "../../../configuration/history/index.ts";
import { OperationError } from "../../../connection/index.ts";
import { escapeText, textOf, unescaped } from "../../../values/index.ts";
import { renderFormats } from "../../../settings/index.ts";
import { arg, checked, type Parsed } from "../arguments.ts";
import { type Context, currentRevision } from "../context.ts";
import { permissionsOf } from "../permissions.ts";
import { describeChanges, recipeOf } from "./key-changes.ts";
import { type Plan, waitingFor } from "./plan.ts";

const declarationShape = v.object({
  name: arg.text,
  /** The form always has an empty prefix to type into, and may have an empty environment. */
  environments: arg.list(v.object({ name: arg.text, prefixes: arg.list(arg.text) })),
  format: v.picklist(renderFormats),
  /** The revision of the definition that was edited; 0 for a new application. */
  modRevision: arg.number,
  at: arg.optionalNumber,
});
export type Declaration = Parsed<typeof declarationShape>;

const markingShape = v.object({
  name: arg.text,
  /** A key without its prefix. */
  setting: arg.text,
  differs: v.boolean(),
  at: arg.optionalNumber,
});
export type Marking = Parsed<typeof markingShape>;

interface StoredDefinition {
  readonly key: Uint8Array;
  readonly pair: Pair | undefined;
  readonly at: number;
  readonly permissions: Permissions | undefined;
}

async function readDefinition(
  context: Context,
  args: { name: string; at?: number | undefined },
): Promise<StoredDefinition> {
  const key = Buffer.from(definitionKeyOf(args.name));
  const at = args.at ?? (await currentRevision(context, { from: key }));
  const pair = await context.etcd.get(key, { revision: at, signal: context.signal });
  return { key, pair, at, permissions: await permissionsOf(context) };
}

function planDefinition(
  { etcd }: Context,
  { key, pair, at, permissions }: StoredDefinition,
  encoded: Uint8Array,
): Plan {
  const isSame =
    pair !== undefined && isDeepStrictEqual(parseDefinition(pair.bytes), parseDefinition(encoded));
  // A definition that somebody has indented stays so, or its difference would show every line.
  const isIndented = pair?.text.trim().includes("\n") === true;
  const value = isIndented
    ? Buffer.from(JSON.stringify(JSON.parse(textOf(encoded)!), undefined, 2))
    : encoded;
  const changes = isSame ? [] : [{ key, current: currentOf(pair), wanted: { value, lease: 0n } }];
  return {
    ...describeChanges(changes, permissions),
    at,
    changedKeys: () => keysWrittenSince(etcd, changes, at),
    recipe: recipeOf(changes),
    run: () => commit(etcd, { writes: [{ key, value, replaces: pair?.modRevision ?? 0 }] }),
  };
}

/** A prefix without keys is often a typing error. */
async function prefixWarnings(
  { etcd, signal }: Context,
  environments: readonly Environment[],
  permissions: Permissions | undefined,
): Promise<string[]> {
  const warnings: string[] = [];
  for (const prefix of prefixesOf({ environments })) {
    if (mayHideKeys({ prefix }, permissions))
      warnings.push(`You may not read all of ${escapeText(prefix)}`);
    else if ((await etcd.count({ prefix }, { signal })) === 0)
      warnings.push(`No key begins with ${escapeText(prefix)}`);
  }
  return warnings;
}

const unfinished = (problem: string): Plan => waitingFor(`This cannot be saved yet: ${problem}.`);

async function declareApplication(context: Context, args: Declaration): Promise<Plan> {
  const environments = args.environments
    .map(({ name, prefixes }) => ({ name, prefixes: prefixes.filter((prefix) => prefix !== "") }))
    .filter(({ name, prefixes }) => name !== "" || prefixes.length > 0);
  const bare = environments.find(({ prefixes }) => prefixes.length === 0);
  if (args.name === "") return waitingFor("Enter the application's name.");
  const invalid = whyInvalidName(args.name);
  if (invalid !== undefined) return unfinished(invalid);
  if (bare !== undefined) return waitingFor(`Enter a prefix for ${bare.name}.`);
  const stored = await readDefinition(context, args);
  if ((stored.pair?.modRevision ?? 0) !== args.modRevision)
    throw new Error(
      args.modRevision === 0
        ? `An application named ${args.name} already exists.`
        : "Somebody changed this definition after you opened it. Close this dialog, and edit it again.",
    );
  let value: Uint8Array;
  try {
    value = encodeDefinition({ environments, format: args.format }, stored.pair?.bytes);
  } catch (error) {
    if (!(error instanceof OperationError)) throw error;
    return unfinished(errorText(error));
  }
  return {
    ...planDefinition(context, stored, value),
    prompt:
      "A definition affects only the console and its checks. It changes nothing that a machine gets.",
    warnings: await prefixWarnings(context, environments, stored.permissions),
  };
}

async function markDifference(context: Context, args: Marking): Promise<Plan> {
  const stored = await readDefinition(context, args);
  if (stored.pair === undefined) throw new Error(`The application ${args.name} no longer exists.`);
  const definition = parseDefinition(stored.pair.bytes);
  if ("problem" in definition)
    throw new Error(`The definition cannot be read, because ${definition.problem}.`);
  const setting = textOf(unescaped(args.setting));
  if (setting === undefined) throw new Error("The name of this setting is not UTF-8 text.");
  const others = definition.differ.filter(
    (mark) => !markRuleOf({ ...definition, differ: [mark] })(setting),
  );
  const isMarked = others.length < definition.differ.length;
  const marked = isMarked ? definition.differ : [...others, setting];
  const differ = args.differs ? marked : others;
  const name = settingNameOf(definition, setting);
  const wider = definition.differ.filter(
    (mark) => !differ.includes(mark) && settingNameOf(definition, mark) !== name,
  );
  return {
    ...planDefinition(context, stored, encodeDefinition({ differ }, stored.pair.bytes)),
    warnings: wider.map(
      (mark) =>
        `This removes the mark on ${escapeText(mark)}, so the other settings that it covers lose it too.`,
    ),
    prompt: args.differs
      ? "This setting will not count as a difference, and will be promoted only if somebody ticks it."
      : "This setting will count as a difference again, and can be selected together with the others.",
  };
}

/** Warns of a definition or schema that is typed into the editor, and that could not be used. */
export function ownKeyWarnings(key: string, value: Uint8Array): string[] {
  const name = key.slice(applicationsPrefix.length, key.lastIndexOf("/"));
  if (key !== definitionKeyOf(name) && key !== schemaKeyOf(name)) return [];
  const parsed = key === schemaKeyOf(name) ? parseSchema(value) : parseDefinition(value);
  return "problem" in parsed
    ? [`Nothing will be checked for ${name}, because ${parsed.problem}.`]
    : [];
}

export const applicationActions = {
  declareApplication: checked(declarationShape, declareApplication),
  markDifference: checked(markingShape, markDifference),
};
