import { emptyBytes } from "../../base/index.ts";
import { OperationError } from "../connection/index.ts";
import type { WantedKey } from "../history/index.ts";
import { findHeader, readCsv } from "./csv.ts";
import { assignment, readEnv } from "./env.ts";
import { ImportFile, quoted } from "./import-file.ts";
import { isRecord, readRecords, recordFormatOf } from "./records.ts";
import { jsonLiteral, jsonTrees, type Tree, yamlTrees } from "./syntax-tree.ts";

export const importFormats = [
  "list",
  "etcdctl",
  "consul",
  "nested",
  "env",
  "csv",
  "plain-csv",
] as const;
export type ImportFormat = (typeof importFormats)[number];

export interface ImportOptions {
  /** The file's name, for messages. An ending such as `.env` or `.csv` also says what it holds. */
  readonly name: string;
  /** Default: what the name and the content show. */
  readonly format?: ImportFormat | undefined;
  /** Goes before every key. */
  readonly prefix?: Uint8Array | undefined;
  /** Joins the names of nested maps. Default: a slash. */
  readonly separator?: string | undefined;
}

export interface Imported {
  readonly format: ImportFormat;
  /** In the file's order, ready for `planState`. */
  readonly keys: readonly WantedKey[];
  /** What a person should know about how the file was read. Safe to print. */
  readonly notes: readonly string[];
}

/** V8's longest string is a little longer. */
const fileBytesMax = 500 * 1024 * 1024;

/**
 * Reads the keys of a file.
 *
 * @throws OperationError at the first mistake or ambiguity, with its line and the expected form.
 * @example
 * const { keys } = parseImport(bytes, { name: "app.yaml", prefix: Buffer.from("app/") });
 * const report = await applyPlan(etcd, await planState(etcd, keys));
 */
export function parseImport(bytes: Uint8Array, options: ImportOptions): Imported {
  if (bytes.length > fileBytesMax)
    throw new OperationError("a file for import has at most 500 MiB. Split it");
  const file = new ImportFile(bytes, options.name, options.prefix ?? emptyBytes);
  const format = read(file, options);
  if (file.keys.length === 0) file.note(1, "this file has no keys");
  return { format, keys: file.keys, notes: file.notes };
}

function read(file: ImportFile, { name, format, separator = "/" }: ImportOptions): ImportFormat {
  // From the first character that is not in a comment.
  const start = file.text
    .slice(/^(?:\s+|(?:#|\/\/).*|\/\*[^]*?\*\/)*/.exec(file.text)![0].length)
    .slice(0, 4096);
  if (start === "") return format ?? "list";
  if (start.startsWith("```"))
    file.refuse(1, "remove the ``` lines of Markdown around the content");
  const kind = format ?? flatFormatOf(name, start, file.text);
  if (kind === "csv" || kind === "plain-csv") return readCsv(file, format && format === "csv");
  if (kind === "env") {
    if (format === undefined && /\.properties$/i.test(name)) refuseEscapes(file);
    readEnv(file);
    return kind;
  }
  // YAML may begin with a bracket too, but then its names need no double quotes.
  const isJson = /^[[{]/.test(start) && !/^[[\s]*\{\s*[\w']/.test(start);
  if (!isJson && /^[[{]/.test(start) && !/\.ya?ml$/i.test(name))
    file.note(1, "this is not JSON, because a name has no double quotes. It is read as YAML");
  const trees = isJson ? jsonTrees(file) : yamlTrees(file);
  const found = kind ?? recordFormatOf(trees, isJson) ?? "nested";
  if (found === "nested") readNested(file, trees, { separator, isGuessed: format === undefined });
  else readRecords(file, trees, found, format === undefined);
  return found;
}

/** Java's properties look like a .env file, but a backslash means something else in them. */
function refuseEscapes(file: ImportFile): void {
  const at = file.text.split("\n").findIndex((line) => /^\s*[^\s#].*\\/.test(line));
  if (at >= 0)
    file.refuse(
      at + 1,
      "the escapes of Java's properties are not supported. The format env stores them as written",
    );
}

/** Undefined for JSON and YAML. */
function flatFormatOf(name: string, start: string, text: string): "env" | "csv" | undefined {
  if (/^[[{]/.test(start) && !/\.env$/i.test(name)) return undefined;
  if (/\.[ct]sv$/i.test(name)) return "csv";
  if (/\.(?:ya?ml|json)$/i.test(name)) return undefined;
  if (assignment.test(start) && !/^sep=.\n/.test(start)) return "env";
  if (/\.env$/i.test(name)) return "env";
  // A line of YAML can hold "key,value" as well.
  return !/^(?:-|[^\n]*:(?:\s|$))/.test(start) && findHeader(text) !== undefined
    ? "csv"
    : undefined;
}

// JSON and YAML whose names are the keys. The names of nested maps are joined by a separator.
function readNested(
  file: ImportFile,
  trees: readonly Tree[],
  { separator, isGuessed }: { separator: string; isGuessed: boolean },
): void {
  const lines = new Map<string, number>();
  const join = (parent: string, name: string): string =>
    parent.endsWith(separator) || name.startsWith(separator)
      ? parent + name
      : parent + separator + name;
  const read = (key: string, tree: Tree): void => {
    if (tree.kind === "map" && tree.entries.length > 0) {
      for (const [name, inner] of tree.entries) read(join(key, name), inner);
      return;
    }
    if (lines.has(key))
      file.refuse(tree.line, `the key ${quoted(key)} is also in line ${lines.get(key)}`);
    lines.set(key, tree.line);
    if (tree.kind === "list") file.note(tree.line, "a list is stored as one value, in JSON");
    if (tree.kind === "scalar" && tree.style !== "string" && /^(?:null|~)$/i.test(tree.text))
      file.refuse(
        tree.line,
        `${quoted(key)} is null, which etcd cannot store. Write "" for an empty value, or "null"`,
      );
    file.add(tree.line, key, tree.kind === "scalar" ? tree.text : jsonOf(file, tree));
  };
  for (const tree of trees) {
    if (tree.kind !== "map")
      file.refuse(tree.line, 'expected names with their values, such as {"app":{"color":"green"}}');
    for (const [name, inner] of tree.entries) {
      if (isGuessed && inner.kind === "list" && isRecord(inner.items[0]))
        file.refuse(
          inner.line,
          `${quoted(name)} holds records with a key and a value. Import that list alone, or ` +
            `choose the format nested to store it as one value`,
        );
      read(name, inner);
    }
  }
}

function jsonOf(file: ImportFile, tree: Tree): string {
  if (tree.kind === "list") return `[${tree.items.map((item) => jsonOf(file, item)).join(",")}]`;
  if (tree.kind === "map") {
    const names = new Set<string>();
    const members = tree.entries.map(([name, inner]) => {
      if (names.has(name))
        file.note(inner.line, `a map in a list has ${quoted(name)} twice. Both are stored`);
      names.add(name);
      return `${JSON.stringify(name)}:${jsonOf(file, inner)}`;
    });
    return `{${members.join(",")}}`;
  }
  if (tree.style === "string") return JSON.stringify(tree.text);
  // YAML has more ways than JSON to write null and the booleans.
  if (/^(?:|~|Null|NULL)$/.test(tree.text)) return "null";
  if (/^(?:True|TRUE|False|FALSE)$/.test(tree.text)) return tree.text.toLowerCase();
  if (jsonLiteral.test(tree.text)) return tree.text;
  if (!Number.isNaN(Number(tree.text)))
    file.note(tree.line, "in a list, a number such as .5 or 010 becomes text");
  return JSON.stringify(tree.text);
}
