// Warns if a file relies on types, on the order of names, or on a name that contains the separator.
// etcd stores only keys and text, so only an import can notice that.
import { isList, isTypedValue } from "../../settings/index.ts";
import { type ImportFile, quoted } from "./import-file.ts";
import type { Setting } from "./profiles.ts";
import { literalInList, type Tree } from "./syntax-tree.ts";

const warnings = {
  boolean:
    "will write these booleans as strings, and a program may treat any string as true. Use true or false, or add quotes if you mean text, for",
  number:
    "will write these numbers or dates as strings, to keep their spelling. Check how your program reads",
  empty: "will write an empty string instead of null. Check how your program reads",
  string:
    "will write these strings without their quotes, which changes their type. Check how your program reads",
  structure:
    "will write these strings as lists or maps in JSON and YAML. Check how your program reads",
  order: "does not keep the order of names. If the first matching pattern wins, use a list for",
};
type Loss = keyof typeof warnings;

/** These include the forms of YAML 1.1, which Spring and PyYAML read. */
const boolean = /^(?:true|false|yes|no|on|off)$/i;
const number =
  /^[-+]?(?:(?:\d[\d_]*(?::[0-5]?\d)*(?:\.[\d_]*)?|\.\d+)(?:e[-+]?\d+)?|0[box][\da-f_]+|\.?inf|\.?nan)$/i;
const date = /^\d{4}-\d\d-\d\d(?:$|[Tt ]\d)/;

function lossesOf(tree: Tree, { isInList } = { isInList: false }): Loss[] {
  if (tree.kind !== "scalar") {
    const items = tree.kind === "list" ? tree.items : tree.entries.map(([, item]) => item);
    return items.flatMap((item) => lossesOf(item, { isInList: true }));
  }
  const { text, style } = tree;
  if (style === "string") return !isInList && isTypedValue(text) ? ["string"] : [];
  if (isInList ? literalInList(text) !== undefined : isTypedValue(text)) return [];
  if (text === "") return ["empty"];
  if (boolean.test(text)) return ["boolean"];
  return number.test(text) || date.test(text) ? ["number"] : [];
}

/** The warnings name keys but no values, which may be secrets. */
export function noteRenderLosses(file: ImportFile, settings: readonly Setting[]): void {
  const affected = new Map<Loss, Setting[]>();
  for (const setting of settings) {
    const losses = new Set(setting.tree && lossesOf(setting.tree));
    // Spring converts a number or boolean back to text, but it cannot do that for a list or a map.
    const { tree, value } = setting;
    if (tree === undefined && isTypedValue(value) && (isList(value) || value === "{}"))
      losses.add("structure");
    if (settings.length > 1 && /[*^]/.test(setting.key)) losses.add("order");
    for (const loss of losses) {
      if (!affected.has(loss)) affected.set(loss, []);
      affected.get(loss)!.push(setting);
    }
  }
  for (const [loss, all] of affected)
    file.note(
      all[0]!.line,
      loss === "empty" ? "empty" : "type",
      `quorate render ${warnings[loss]}`,
      all,
    );
}

/** `name` is meant as one part of a key. */
export function noteSeparator(
  file: ImportFile,
  { line, name }: { readonly line: number; readonly name: string },
  separator: string,
): void {
  // Rendering does not split text in square brackets.
  if (!name.replaceAll(/\[[^[\]]*\]/g, "").includes(separator)) return;
  file.note(
    line,
    "name",
    `a name contains the separator ${quoted(separator)}, so quorate render would split it. ` +
      'To use a different --separator, see "Formats" in docs/import-export.md',
  );
}
