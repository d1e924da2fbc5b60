// Copying, renaming and importing keys.
import * as v from "valibot";
import { equalBytes, hasPrefix, keyAfter } from "../../../../base/index.ts";
import { type AllowedTypes, prefixesOf } from "../../../../settings/index.ts";
import {
  type BulkPlan,
  type Centre,
  type Imported,
  importFiles,
  importFormats,
  type ImportPlan,
  moveKeys,
  noteText,
  parseImport,
  warningsLast,
  WrongSeparator,
  yamlVersions,
} from "../../../operations/index.ts";
import { escapeBytes, escapeText, keyCount, unescaped } from "../../../values/index.ts";
import { arg, checked, type Parsed } from "../arguments.ts";
import { centreOf } from "../centre.ts";
import type { Context } from "../context.ts";
import { hiddenKeyWarnings } from "../permissions.ts";
import { commandsFor, deleteRecipe } from "../recipes.ts";
import { bulkActionOf, bulkChoicesOf, bulkShape, plannedBytesMax } from "./present-bulk.ts";
import { sentenceOf } from "./present-plan.ts";
import type { PlanOption } from "./preview.ts";
import { waitingFor } from "./task.ts";

function overwriteWarnings({ changes }: BulkPlan): string[] {
  const count = changes.filter(({ kind }) => kind === "changed").length;
  return count === 0
    ? []
    : [`This overwrites ${keyCount(count)} that already ${count === 1 ? "exists" : "exist"}.`];
}

const moveShape = v.looseObject({
  ...bulkShape.entries,
  selection: arg.selection,
  /** The new name of the key, or the new prefix. */
  target: arg.text,
});

const moveAction = ({ isRename }: { isRename: boolean }) =>
  checked(moveShape, async (context, args) => {
    const { selection, target } = args;
    const isPrefix = "prefix" in selection;
    const source = isPrefix ? selection.prefix : selection.key;
    if (target === "" || equalBytes(unescaped(target), unescaped(source)))
      return waitingFor("Enter a different name.");
    const plan = await moveKeys(centreOf(context, args), {
      ...bulkChoicesOf(args),
      source: unescaped(source),
      target: unescaped(target),
      isPrefix,
      isRename,
    });
    const warnings = [...hiddenKeyWarnings(selection, plan.ranges), ...overwriteWarnings(plan)];
    if (isPrefix && source.endsWith("/") && !target.endsWith("/"))
      warnings.push("The old prefix ends with a slash, and the new one does not.");
    const prompt =
      isRename && isPrefix && plan.changes.length > 0
        ? `Keys that are created after this preview stay under ${source}`
        : undefined;
    return bulkActionOf(context, plan, args, { warnings, prompt });
  });

const importShape = v.looseObject({
  ...bulkShape.entries,
  file: v.optional(v.object({ name: arg.text, base64: arg.text })),
  prefix: arg.text,
  /** The open folder, with which the page has filled in `prefix`. */
  folder: arg.optionalText,
  /** The prefix is one of an application's, which the user has chosen from a menu. */
  isOfApplication: arg.flag,
  /** The names to store as secrets, with commas. */
  secrets: arg.optionalText,
  /** Adds the open folder as a prefix even if the file's keys are already complete. */
  addsFolder: arg.flag,
  /** One of `importFormats`. Anything else lets the file decide. */
  format: arg.text,
  /** Such as `gbk`. Empty for UTF-8. */
  encoding: arg.optionalText,
  /** Spring profiles, with commas. */
  profile: arg.optionalText,
  /** One of `yamlVersions`. With anything else, a value on which they disagree is refused. */
  yamlVersion: arg.optionalText,
  /** Joins nested names into a key. */
  separator: v.optional(arg.text, "/"),
  ifAbsent: arg.flag,
});
type Import = Parsed<typeof importShape>;

/** True for an export, and for any file whose keys are all in the folder already. */
const hasFullKeys = ({ format, keys }: Imported, folder: Uint8Array): boolean =>
  ["list", "etcdctl", "consul", "csv"].includes(format) ||
  keys.every(({ key }) => hasPrefix(key, folder));

/** An export of the chosen prefix has it already. One of any other prefix would be written elsewhere, or twice as deep. */
function applicationPrefixOf(
  args: Import,
  { keys }: Imported,
  prefixes: readonly string[],
): Uint8Array {
  const chosen = unescaped(args.prefix);
  const foreign = keys.find(({ key }) => !hasPrefix(key, chosen));
  if (foreign === undefined) return new Uint8Array();
  const texts = keys.map(({ key }) => Buffer.from(key).toString());
  const full = prefixes.find((prefix) => texts.some((text) => text.startsWith(prefix)));
  if (full === undefined) return chosen;
  throw new Error(
    `This file has the full keys of ${escapeText(full)}, but ${escapeBytes(foreign.key)} is not in ${args.prefix}. Choose the file's own prefix, or import it on the Keys page. To copy settings between environments, promote them.`,
  );
}

/** An export must restore its original keys, so the open folder is added as a prefix to those only on request. */
async function prefixOf(
  centre: Centre,
  args: Import,
  parseWithoutPrefix: () => Imported,
): Promise<{ prefix: Uint8Array; offers: PlanOption[] }> {
  if (args.isOfApplication === true) {
    const { applications } = (await centre.knowledge()).known;
    const prefixes = applications.flatMap(({ definition }) => prefixesOf(definition));
    return { prefix: applicationPrefixOf(args, parseWithoutPrefix(), prefixes), offers: [] };
  }
  const prefix = unescaped(args.prefix);
  const isFolder = args.prefix !== "" && args.prefix === args.folder;
  if (!isFolder || !hasFullKeys(parseWithoutPrefix(), prefix)) return { prefix, offers: [] };
  const offer = { name: "addsFolder", label: `Add the prefix ${args.prefix} to every key anyway` };
  if (args.addsFolder === true) return { prefix, offers: [offer] };
  const warning = `This file contains full key names, so the prefix ${args.prefix} is not added.`;
  return { prefix: new Uint8Array(), offers: [{ ...offer, warning }] };
}

function deleteCommand(context: Context, key: string): string {
  const bytes = Buffer.from(key);
  return commandsFor(context, deleteRecipe({ from: bytes, to: keyAfter(bytes) }))!["etcdctl"]!;
}

function importWarnings(context: Context, { retyped, fileNotes }: ImportPlan): string[] {
  const { ofEach, ofAll, ofStored } = fileNotes;
  const notes = warningsLast([...ofEach, ...ofAll, ...ofStored]).map((note) => {
    const text = noteText(note);
    const commands = (note.obsolete ?? []).map((key) => deleteCommand(context, key));
    return commands.length > 0 ? `${text}, after the import: ${commands.join(" && ")}` : text;
  });
  return [...retyped.map((text) => `${text[0]!.toUpperCase()}${text.slice(1)}`), ...notes];
}

const importFile = checked(importShape, async (context, args) => {
  const { file, separator, ifAbsent = false } = args;
  if (file === undefined)
    return waitingFor(
      "Choose an export from Quorate, etcdctl or Consul, or a JSON, YAML, TOML, CSV, .env or .properties file.",
    );
  if (separator === "") return waitingFor("Enter a separator.");
  const encoding = args.encoding?.trim() || undefined;
  const profiles = args.profile?.match(/[^\s,]+/g) ?? [];
  const parse = (prefix: Uint8Array | undefined, allowedTypes: AllowedTypes): Imported =>
    parseImport(Buffer.from(file.base64, "base64"), {
      name: file.name,
      format: importFormats.find((each) => each === args.format),
      prefix,
      separator,
      encoding,
      profiles,
      bytesMax: plannedBytesMax,
      yamlVersion: yamlVersions.find((each) => each === args.yamlVersion),
      allowedTypes,
    });
  const centre = centreOf(context, args);
  const { prefix, offers } = await prefixOf(centre, args, () => parse(undefined, () => undefined));
  let imported: Imported | undefined;
  const plan = await importFiles(centre, {
    ...bulkChoicesOf(args),
    secret: args.secrets?.match(/[^\s,]+/g) ?? [],
    readFiles: async (allowedTypes) => [(imported = parse(prefix, allowedTypes))],
    prefix,
    separator,
    profiles,
    ifAbsent,
    isShownFirst: true,
  }).catch((cause: unknown) => {
    if (!(cause instanceof WrongSeparator)) throw cause;
    throw new Error(`${sentenceOf(cause.message)} Enter that separator.`, { cause });
  });
  const [warning] = overwriteWarnings(plan);
  const keep = { name: "ifAbsent", label: "Keep existing keys", warning };
  return bulkActionOf(context, plan, args, {
    prompt: `The file was read as "${imported!.format}"${encoding ? ` in ${encoding}` : ""}: ${keyCount(plan.keyCount)}, ${plan.unchanged} unchanged.`,
    warnings: importWarnings(context, plan),
    options: [...offers, ...(warning !== undefined || ifAbsent ? [keep] : [])],
    expiredLabel: "Include all keys with leases, even if they will never expire",
  });
});

export const transferActions = {
  copy: moveAction({ isRename: false }),
  rename: moveAction({ isRename: true }),
  importFile,
};
