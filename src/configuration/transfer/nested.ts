// JSON and YAML whose names are the keys. The names of nested maps are joined by a separator.
import { type ImportFile, quoted } from "./import-file.ts";
import { isRecord } from "./records.ts";
import { literalInList, type Tree } from "./syntax-tree.ts";
import { type ChoiceOptions, chooseSettings, type Setting } from "./profiles.ts";
import { noteRenderLosses, noteSeparator } from "./render-warnings.ts";

interface NestedOptions extends ChoiceOptions {
  readonly isGuessed: boolean;
}

export function readNested(file: ImportFile, trees: readonly Tree[], options: NestedOptions): void {
  const documents = trees.map((tree) => settingsOf(file, tree, options));
  const settings = chooseSettings(file, documents, options);
  // Documents without profiles may be unrelated, so one overrides another only on request.
  if (documents.length > 1 && options.profiles.length === 0) {
    const hint = ". With --profile default, a later document overrides an earlier one";
    checkUnique(file, documents.flat(), hint);
  }
  checkUnique(file, settings, "");
  noteRenderLosses(file, settings);
  for (const { line, key, value } of settings) file.add(line, key, value);
}

function checkUnique(file: ImportFile, settings: readonly Setting[], hint: string): void {
  const lines = new Map<string, number>();
  for (const { line, key } of settings) {
    if (lines.has(key))
      file.refuse(line, `the key ${quoted(key)} also appears on line ${lines.get(key)}${hint}`);
    lines.set(key, line);
  }
}

function settingsOf(
  file: ImportFile,
  document: Tree,
  { separator, isGuessed }: NestedOptions,
): Setting[] {
  const settings: Setting[] = [];
  const join = (parent: string, name: string): string =>
    parent.endsWith(separator) || name.startsWith(separator)
      ? parent + name
      : parent + separator + name;
  const read = (key: string, property: string, tree: Tree): void => {
    if (tree.kind === "map" && tree.entries.length > 0) {
      for (const [name, inner] of tree.entries) {
        if (name === "") noteEmptyName(file, inner.line);
        noteSeparator(file, { line: inner.line, name }, separator);
        read(join(key, name), `${property}.${name}`, inner);
      }
      return;
    }
    if (tree.kind === "list")
      file.note(tree.line, "reading", "a list is stored as one value, in JSON");
    if (tree.kind === "scalar" && tree.style !== "string" && /^(?:null|~)$/i.test(tree.text))
      file.refuse(
        tree.line,
        `${quoted(key)} is null, which etcd cannot store. Write "" for an empty value, or remove the setting`,
      );
    const value = tree.kind === "scalar" ? tree.text : jsonOf(file, tree);
    settings.push({ line: tree.line, key, property, value, tree });
  };
  if (document.kind !== "map")
    file.refuse(
      document.line,
      'expected names with their values, such as {"app":{"color":"green"}}',
    );
  for (const [name, inner] of document.entries) {
    if (isGuessed && inner.kind === "list" && isRecord(inner.items[0]))
      file.refuse(
        inner.line,
        `${quoted(name)} contains records with a key and a value. ` +
          "Import that list separately, or choose the format nested to store it as one value",
      );
    if (name === "") noteEmptyName(file, inner.line);
    read(name, name, inner);
  }
  return settings;
}

function noteEmptyName(file: ImportFile, line: number): void {
  file.note(
    line,
    "name",
    "a key cannot represent an empty name, so quorate render would lose it or refuse the prefix. " +
      "Rename it, or store the whole file as one value with etcdctl put",
  );
}

function jsonOf(file: ImportFile, tree: Tree): string {
  if (tree.kind === "list") return `[${tree.items.map((item) => jsonOf(file, item)).join(",")}]`;
  if (tree.kind === "map") {
    const names = new Set<string>();
    const members = tree.entries.map(([name, inner]) => {
      if (names.has(name))
        file.note(
          inner.line,
          "syntax",
          `a map in a list has ${quoted(name)} twice. Both are stored`,
        );
      names.add(name);
      return `${JSON.stringify(name)}:${jsonOf(file, inner)}`;
    });
    return `{${members.join(",")}}`;
  }
  if (tree.style === "string") return JSON.stringify(tree.text);
  const literal = literalInList(tree.text);
  if (literal !== undefined) return literal;
  if (!Number.isNaN(Number(tree.text)))
    file.note(tree.line, "type", "in a list, a number such as .5 or 010 becomes text");
  return JSON.stringify(tree.text);
}
