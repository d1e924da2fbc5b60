// Files that are lists of records: our own export, the JSON of etcdctl, and the export of Consul.
import { id64FromHex } from "../../base/index.ts";
import { textOf } from "../../values/index.ts";
import { type ImportFile, quoted } from "./import-file.ts";
import type { Mapping, Tree } from "./syntax-tree.ts";

export type RecordFormat = "list" | "etcdctl" | "consul";

const knownFields: Readonly<Record<RecordFormat, readonly string[]>> = {
  list: ["key", "value", "base64", "lease"],
  etcdctl: ["key", "value", "create_revision", "mod_revision", "version", "lease"],
  // The last four fields come from Consul's HTTP API.
  consul: [
    "key",
    "value",
    "flags",
    "namespace",
    "partition",
    "lockindex",
    "createindex",
    "modifyindex",
    "session",
  ],
};

const examples: Readonly<Record<RecordFormat, string>> = {
  list: '{"key":"app/color","value":"green"}',
  etcdctl: '{"key":"YQ==","create_revision":2,"mod_revision":2,"version":1,"value":"MQ=="}',
  consul: '{"key":"a","flags":0,"value":"MQ=="}',
};

const plainName = (name: string): string => name.trim().toLowerCase();

const fieldOf = (tree: Tree | undefined, wanted: string): Tree | undefined =>
  tree?.kind === "map" ? tree.entries.find(([name]) => plainName(name) === wanted)?.[1] : undefined;

export const isRecord = (tree: Tree | undefined): boolean =>
  fieldOf(tree, "key") !== undefined && fieldOf(tree, "value") !== undefined;

/** A response to a Range request, as `etcdctl get -w json` and the JSON gateway print it. */
const isRangeAnswer = (tree: Tree): boolean =>
  fieldOf(tree, "kvs")?.kind === "list" ||
  fieldOf(fieldOf(tree, "header"), "cluster_id") !== undefined;

/** Undefined if the trees are not records, but names with their values. */
export function recordFormatOf(trees: readonly Tree[], isJson: boolean): RecordFormat | undefined {
  const [first] = trees;
  if (first === undefined) return "list";
  if (isRangeAnswer(first)) return "etcdctl";
  const record = first.kind === "list" ? first.items[0] : first;
  const has = (name: string): boolean => fieldOf(record, name) !== undefined;
  const isRecords =
    first.kind !== "map" || has("key") || has("value") || (isJson && trees.length > 1);
  if (!isRecords) return undefined;
  if (has("create_revision")) return "etcdctl";
  return has("flags") ? "consul" : "list";
}

/** With `isGuessed`, it refuses files that fit the format but could also mean something else. */
export function readRecords(
  file: ImportFile,
  trees: readonly Tree[],
  format: RecordFormat,
  { isGuessed, isJson }: { isGuessed: boolean; isJson: boolean },
): void {
  const records = trees
    .flatMap((tree) =>
      format === "etcdctl" && tree.kind === "map" && isRangeAnswer(tree)
        ? kvsOf(file, tree)
        : [tree],
    )
    .flatMap((tree) => (tree.kind === "list" ? tree.items : [tree]))
    .map((tree) => new KeyRecord(file, tree, format, trees.length === 1 && tree === trees[0]));
  if (isGuessed && isJson && format === "list" && trees[0]?.kind === "list")
    checkNotConsul(file, records);
  for (const record of records) readers[format](file, record);
  const [first] = records;
  if (first === undefined || !isGuessed) return;
  if (format === "etcdctl" && records.every((record) => !record.has("value")))
    file.refuse(
      first.line,
      "no key has a value, so this may be the output of --keys-only. " +
        "Choose the format etcdctl to import the keys with empty values",
    );
  if (format === "list" && looksEncoded(records))
    file.refuse(
      first.line,
      "all keys and values look like base64. Choose the format etcdctl to decode them, " +
        "or the format list to import them as written",
    );
}

function kvsOf(file: ImportFile, answer: Mapping): Tree[] {
  for (const [name, value] of answer.entries) {
    if (!["header", "kvs", "count", "more"].includes(plainName(name)))
      file.refuse(
        value.line,
        `unknown field ${quoted(name)}. Expected the output of etcdctl get -w json`,
      );
  }
  const more = fieldOf(answer, "more");
  if (more?.kind === "scalar" && more.text === "true")
    file.note(more.line, "loss", "this dump was truncated by a limit; the cluster had more keys");
  const kvs = fieldOf(answer, "kvs");
  return kvs === undefined ? [] : [kvs];
}

const readers: Readonly<Record<RecordFormat, (file: ImportFile, record: KeyRecord) => void>> = {
  list(file, record) {
    const encoded = record.list("base64").map(plainName);
    if (encoded.some((name) => name !== "key" && name !== "value"))
      record.refuse('base64 must be a list that contains "key", "value" or both');
    const read = (name: string) =>
      encoded.includes(name) ? record.base64(name) : record.text(name);
    const lease = record.has("lease") ? record.text("lease").toLowerCase() : "0";
    if (!/^[\da-f]{1,16}$/.test(lease))
      record.refuse(`the lease ${quoted(lease)} is not 1 to 16 hexadecimal digits`);
    file.add(record.line, read("key"), read("value"), id64FromHex(lease) || undefined);
  },
  etcdctl(file, record) {
    // etcdctl leaves out an empty value and a lease of 0.
    const lease = record.has("lease") ? record.text("lease") : "0";
    if (!/^-?\d{1,19}$/.test(lease))
      record.refuse(`the lease ${quoted(lease)} is not a decimal number`);
    const value = record.has("value") ? record.base64("value") : "";
    // If the dump has no lease for a key, the key keeps the lease that it has here.
    file.add(record.line, record.base64("key"), value, BigInt(lease) || undefined);
  },
  consul(file, record) {
    if (record.has("flags") && record.text("flags") !== "0")
      file.note(record.line, "loss", "Consul's flags have no counterpart in etcd and are dropped");
    if (record.has("session"))
      file.note(record.line, "loss", "a key that a Consul session holds becomes a plain key");
    file.add(record.line, record.text("key"), record.has("value") ? record.base64("value") : "");
  },
};

function fromBase64(text: string): Buffer | undefined {
  const bytes = Buffer.from(text, "base64");
  return bytes.toString("base64").replaceAll("=", "") === text.replaceAll(/[\s=]/g, "")
    ? bytes
    : undefined;
}

/** True for what `jq '.kvs[] | {key, value}'` leaves of etcdctl's JSON. */
const looksEncoded = (records: readonly KeyRecord[]): boolean =>
  records.every((record) => {
    const [key, value] = [record.text("key"), record.text("value")];
    if (record.has("base64") || key.length % 4 !== 0 || value.length % 4 !== 0) return false;
    const decoded = fromBase64(key);
    return (
      decoded !== undefined &&
      /^[\w/.:@ -]+$/.test(textOf(decoded) ?? "") &&
      fromBase64(value) !== undefined
    );
  });

/**
 * A file for `consul kv import` needs no flags. Only its encoded values then distinguish it from a
 * plain list.
 */
function checkNotConsul(file: ImportFile, records: readonly KeyRecord[]): void {
  const filled = records.filter((record) => record.has("value"));
  if (records.some((record) => record.has("base64")) || looksEncoded(filled)) return;
  const values = filled.map((record) => record.text("value"));
  if (values.some((value) => value.length % 4 !== 0 || fromBase64(value) === undefined)) return;
  const texts = values.filter((value) =>
    /^[\P{C}\t\r\n]+$/u.test(textOf(fromBase64(value)!) ?? ""),
  );
  const advice =
    "all values look like base64. Use --format consul to decode them, " +
    "or --format list to import them as written";
  // A short word may decode to text by chance, and a secret is often meant to stay encoded.
  if (texts.some((value) => value.length > 4 || value.endsWith("=")))
    file.refuse(records[0]!.line, advice);
  if (texts.length > 0 || values.some((value) => value.length > 16 || value.endsWith("=")))
    file.note(records[0]!.line, "syntax", advice);
}

/** One record, whose fields are all known to its format. */
class KeyRecord {
  readonly line: number;
  readonly #file: ImportFile;
  readonly #expected: string;
  readonly #fields = new Map<string, Tree>();

  /**
   * `isAlone` marks a file's only record. Errors then suggest the nested format, which it may really be.
   */
  constructor(file: ImportFile, tree: Tree, format: RecordFormat, isAlone: boolean) {
    this.line = tree.line;
    this.#file = file;
    const other =
      isAlone && tree.kind === "map"
        ? ". For names and their values, choose the format nested"
        : "";
    this.#expected = `. Expected records such as ${examples[format]}${other}`;
    if (tree.kind !== "map")
      this.refuse(
        `${tree.kind === "list" ? "a list" : "this text"} is not a key with a value${this.#expected}`,
      );
    const unknown = tree.entries
      .map(([name]) => name)
      .filter((name) => !knownFields[format].includes(plainName(name)));
    if (unknown.length > 0)
      this.refuse(`unknown field ${unknown.slice(0, 5).map(quoted).join(", ")}${this.#expected}`);
    for (const [name, value] of tree.entries) {
      if (this.#fields.has(plainName(name))) this.refuse(`the field ${quoted(name)} appears twice`);
      this.#fields.set(plainName(name), value);
    }
  }

  refuse(why: string): never {
    return this.#file.refuse(this.line, why);
  }

  /** JSON's null counts as absent. */
  has(name: string): boolean {
    const field = this.#fields.get(name);
    return (
      field !== undefined &&
      !(field.kind === "scalar" && field.style === "literal" && field.text === "null")
    );
  }

  text(name: string): string {
    const field = this.#fields.get(name);
    if (field?.kind === "scalar" && this.has(name)) return field.text;
    return this.refuse(
      `the ${name} is ${field === undefined ? "missing" : "not a string"}${this.#expected}`,
    );
  }

  base64(name: string): Uint8Array {
    return fromBase64(this.text(name)) ?? this.refuse(`the ${name} is not base64`);
  }

  list(name: string): string[] {
    if (!this.has(name)) return [];
    const field = this.#fields.get(name)!;
    return (field.kind === "list" ? field.items : [field]).map((item) =>
      item.kind === "scalar" ? item.text : "",
    );
  }
}
