import { emptyBytes, latin1FromBytes } from "../../base/index.ts";
import { OperationError } from "../../connection/index.ts";
import {
  isMark,
  markChangesOf,
  markedTypeOf,
  marksIn,
  storedTypeOf,
} from "../../settings/index.ts";
import { defaultLimit, type WantedKey } from "../changes/index.ts";
import { keyCount, keyList } from "../values/index.ts";
import { findHeader, readCsv } from "./csv.ts";
import { assignment, readEnv, readPlainEnv } from "./env.ts";
import { ImportFile } from "./import-file.ts";
import { readRecords, recordFormatOf } from "./records.ts";
import { jsonTrees, yamlTrees } from "./syntax-tree.ts";
import { readNested, type TypeOptions } from "./nested.ts";
import { asWrittenAdvice, type ChoiceOptions, chooseSettings } from "./profiles.ts";
import { readProperties } from "./properties.ts";
import { adviceForOtherFormat } from "./other-formats.ts";
import { checkExpandedSize, checkFileSize } from "./size-limits.ts";
import { tomlTree } from "./toml.ts";
import type { Note } from "./notes.ts";
import type { OmittedKey } from "./omitted-keys.ts";
import { noteRenderLosses, noteSeparator } from "./render-warnings.ts";

export const importFormats = [
  "list",
  "etcdctl",
  "consul",
  "nested",
  "env",
  "plain-env",
  "properties",
  "csv",
  "plain-csv",
  "toml",
] as const;
export type ImportFormat = (typeof importFormats)[number];

export interface ImportOptions extends TypeOptions {
  /** The file's name, for messages. An ending such as `.env` or `.csv` also says what it holds. */
  readonly name: string;
  /** Default: what the name and the content show. */
  readonly format?: ImportFormat | undefined;
  /** Such as `gbk`. Default: UTF-8, or what a byte order mark says. */
  readonly encoding?: string | undefined;
  /** Goes before every key. */
  readonly prefix?: Uint8Array | undefined;
  /** Joins the names of nested maps. Default: a slash. */
  readonly separator?: string | undefined;
  /** The Spring profiles whose documents apply. */
  readonly profiles?: readonly string[] | undefined;
  /** Files are not combined. Without `profiles`, documents are not either, and a condition is an ordinary key. Keys get no type. */
  readonly asWritten?: boolean | undefined;
  /** The limit for the keys and values that a nested file expands to. Default: that of a plan. */
  readonly bytesMax?: number | undefined;
}

export interface Imported {
  /** The file's name, as in the options. */
  readonly name: string;
  readonly format: ImportFormat;
  /** In the file's order. */
  readonly keys: readonly WantedKey[];
  /** The settings that were left out when its documents were chosen and combined. */
  readonly omitted: readonly OmittedKey[];
  readonly notes: readonly Note[];
  /** The Spring profiles that the file names. */
  readonly profiles: readonly string[];
  /** It has no settings for any profile, and does not say so with `{}`. */
  readonly isEmpty?: true;
}

/**
 * Reads the keys of a file.
 *
 * @throws OperationError at the first mistake or ambiguity, with its line and the expected form.
 * @example
 * const options = { prefix: Buffer.from("app/") };
 * const { keys } = combineFiles([parseImport(bytes, { ...options, name: "app.yaml" })], options);
 * const report = await applyPlan(etcd, await planState(etcd, keys));
 */
export function parseImport(bytes: Uint8Array, options: ImportOptions): Imported {
  checkFileSize(bytes.length);
  if (options.format !== undefined) return parseFile(bytes, options);
  try {
    return parseFile(
      bytes,
      /\.toml$/i.test(options.name) ? { ...options, format: "toml" } : options,
    );
  } catch (error) {
    if (!(error instanceof OperationError)) throw error;
    const advice = adviceForOtherFormat(bytes, options.name);
    if (advice === undefined) throw error;
    throw new OperationError(
      `${advice}. The file cannot be read in its current form: ${error.message}`,
    );
  }
}

function parseFile(bytes: Uint8Array, options: ImportOptions): Imported {
  const { name, prefix = emptyBytes, profiles = [] } = options;
  const isProperties =
    options.format === undefined ? /\.properties$/i.test(name) : options.format === "properties";
  const file = new ImportFile(bytes, name, prefix, options.encoding);
  const isJson = options.format === undefined && /^[\s[]*\{\s*"/.test(file.text);
  const named: ImportOptions =
    isProperties && !isJson ? { ...options, format: "properties" } : options;
  // This is how a file of any format says that it has no settings.
  const format = read(file, file.text.trim() === "{}" ? { ...options, format: "nested" } : named);
  if (
    profiles.length > 0 &&
    file.keys.length > 0 &&
    !["properties", "nested", "toml"].includes(format)
  )
    file.note(1, "reading", `the format ${format} has no profiles, so all keys are read`);
  if (file.keys.length === 0) file.note(1, "reading", "this file has no keys");
  const notes = [...file.notes, ...(format === "list" || format === "csv" ? lockNotes(file) : [])];
  return {
    name,
    format,
    keys: formatsWithMarks.has(format) ? withExportedTypes(file.keys) : file.keys,
    omitted: file.omitted,
    notes,
    profiles: [...file.profiles],
    ...(isEmpty(file) && { isEmpty: true }),
  };
}

const isEmpty = ({ keys, profiles, text }: ImportFile): boolean =>
  keys.length === 0 && profiles.size === 0 && !/^(?:---)?[ \t]*\{\s*\}[ \t]*(?:#.*)?$/m.test(text);

/** A dump of keys has their marks too, so a key without one has the type of its spelling. */
const formatsWithMarks = new Set<ImportFormat>(["list", "csv", "etcdctl"]);

/** Gives each key its type, from which the plan writes its mark. A mark that has no effect stays a record. */
function withExportedTypes(keys: readonly WantedKey[]): WantedKey[] {
  const marksOf = marksIn(keys);
  const implied = new Set<string>();
  const typed = keys.map((wanted) => {
    if (isMark(wanted)) return wanted;
    const value = wanted.value!;
    const type = storedTypeOf({ value, type: markedTypeOf(value, marksOf(wanted.key)) });
    for (const mark of markChangesOf({ key: wanted.key, value, type }, []))
      implied.add(latin1FromBytes(mark.key));
    return { ...wanted, type };
  });
  return typed.filter(({ key }) => !implied.has(latin1FromBytes(key)));
}

/**
 * Warns of keys that look like locks. A file need not mark leases, and then
 * only the name, `NAME/LEASE`, reveals a lock.
 */
function lockNotes({ keys }: ImportFile): Note[] {
  const locks = keys.filter(
    ({ key, lease }) =>
      lease === undefined && /\/[\da-f]{15,16}(?:-\d+)?$/.test(latin1FromBytes(key)),
  );
  if (locks.length === 0) return [];
  const text =
    `${keyCount(locks.length)} named like a lock or an election ` +
    `would never expire, because the file does not specify a lease: ${keyList(locks)}`;
  return [{ kind: "loss", origin: locks[0]!.origin, text }];
}

function read(
  file: ImportFile,
  {
    name,
    format,
    separator = "/",
    profiles = [],
    asWritten = false,
    allowedTypes,
    yamlVersion,
    bytesMax = defaultLimit.bytes,
  }: ImportOptions,
): ImportFormat {
  const choice = { separator, profiles, asWritten, allowedTypes, yamlVersion };
  // From the first character that is not in a comment.
  const start = file.text
    .slice(/^(?:\s+|(?:#|\/\/).*|\/\*[^]*?\*\/)*/.exec(file.text)![0].length)
    .slice(0, 4096);
  if (start.startsWith("```")) file.refuse(1, "remove the Markdown ``` lines around the content");
  if (format === "properties") {
    const settings = chooseSettings(file, readProperties(file), choice);
    noteRenderLosses(file, settings);
    for (const { line, key, value } of settings) {
      // A name at the top level is usually a complete key.
      const inner = key.replace(/^[^.[]*\.?/, "");
      if (separator !== ".") noteSeparator(file, { line, name: inner }, separator);
      file.add(line, key, value);
    }
    return format;
  }
  if (format === "toml") {
    const trees = [tomlTree(file)];
    checkExpandedSize(file, trees, bytesMax);
    // TOML has only one document, so there is nothing to choose if its condition is an ordinary key.
    readNested(file, trees, {
      ...choice,
      profiles: asWritten ? [] : profiles,
      isGuessed: false,
    });
    return format;
  }
  if (start === "") return format ?? "list";
  const kind = format ?? flatFormatOf(file, name, start);
  if (kind === "csv" || kind === "plain-csv") return readCsv(file, format && format === "csv");
  if (kind === "plain-env") {
    readPlainEnv(file);
    return kind;
  }
  if (kind === "env") {
    if (format === undefined && !/\.env\b/i.test(name)) checkGuessedEnv(file, choice);
    readEnv(file);
    return kind;
  }
  // YAML may begin with a bracket too, but then its names need no double quotes.
  const isJson = /^[[{]/.test(start) && !/^[[\s]*\{\s*[\w']/.test(start);
  if (!isJson && /^[[{]/.test(start) && !/\.ya?ml$/i.test(name))
    file.note(
      1,
      "reading",
      "this is not JSON, because a name has no double quotes. It is read as YAML",
    );
  const trees = isJson ? jsonTrees(file) : yamlTrees(file);
  checkExpandedSize(file, trees, bytesMax);
  const found = kind ?? recordFormatOf(trees, isJson) ?? "nested";
  if (found === "nested") readNested(file, trees, { ...choice, isGuessed: format === undefined });
  else readRecords(file, trees, found, { isGuessed: format === undefined, isJson });
  return found;
}

/**
 * Checks that the file is not Java properties or INI. Without a file name to go by, as on standard
 * input, those look like a .env file.
 */
function checkGuessedEnv(file: ImportFile, { asWritten }: ChoiceOptions): void {
  const lines = file.text.split("\n");
  const advice = "If this is a Java properties file, choose the format properties";
  const profile = lines.findIndex((line) => line.startsWith("spring.config.activate."));
  const hasDocuments = /^#---/m.test(file.text);
  if (profile >= 0 && (hasDocuments || !asWritten))
    file.refuse(
      profile + 1,
      `the format env would merge this Spring profile. ${advice}${hasDocuments ? "" : asWrittenAdvice}`,
    );
  const differing = lines.findIndex((line) =>
    /^\s*(?:!|[\w-]+\.[^=]*=(?:\s*["']|.*(?:\s#|\\)))/.test(line),
  );
  if (differing >= 0)
    file.note(differing + 1, "syntax", `this line is read as in a .env file. ${advice}`);
  const comment = lines.findIndex((line) => /^[^#=]*=[^#"'`]*[ \t];/.test(line));
  if (comment >= 0)
    file.note(
      comment + 1,
      "syntax",
      "the ; is stored as part of the value. In INI, it starts a comment",
    );
}

/** Undefined for JSON and YAML. */
function flatFormatOf(file: ImportFile, name: string, start: string): "env" | "csv" | undefined {
  if (/\.ini$/i.test(name))
    file.refuse(
      1,
      "programs disagree about the comments and quotes of an INI file. If it has only lines of NAME=value, " +
        "remove its ; comments and choose the format env. Otherwise store it as one value",
    );
  if (/^[[{]/.test(start) && !/\.env$/i.test(name)) return undefined;
  if (/\.[ct]sv$/i.test(name)) return "csv";
  if (/\.(?:ya?ml|json)$/i.test(name)) return undefined;
  if (assignment.test(start) && !/^sep=.\n/.test(start)) return "env";
  if (/\.env$/i.test(name)) return "env";
  // A line of YAML can hold "key,value" as well.
  return !/^(?:-|[^\n]*:(?:\s|$))/.test(start) && findHeader(file.text) !== undefined
    ? "csv"
    : undefined;
}
