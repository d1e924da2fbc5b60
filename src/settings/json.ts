// Arranges settings as one JSON object, and refuses those that do not fit into one.
import { textOf } from "../io/text/index.ts";
import { depthMax, quotedKey } from "./names.ts";
import { refuse, type Setting, typedTextOf } from "./settings.ts";
import { type Tree, treeOf } from "./tree.ts";
import type { TypedBytes } from "./type-marks.ts";
import { jsonValueOf } from "./typed-values.ts";
import { jsonTokens } from "./value-types.ts";

export interface NestedOptions {
  readonly isAllStrings: boolean;
}

export function checkedTreeOf(settings: readonly Setting[]): Tree<Setting> {
  for (const setting of settings) {
    if (setting.path.includes("")) refuse(setting, "has an empty segment in its name");
    checkDepth(setting, setting.path.length);
  }
  return treeOf(settings, checkPlaceholder);
}

/** Returns true for an empty map or null, which stands where settings may be added, as in `resources: {}`. */
export function isPlaceholder({ value, type }: TypedBytes): boolean {
  const text = textOf(value);
  return text !== undefined && ["{}", "null"].includes(jsonValueOf({ text, type }));
}

/** A placeholder cannot clear a map of earlier layers, and whoever tries that must hear of it. */
function checkPlaceholder(leaf: Setting, below: Setting): void {
  if (leaf.layer <= below.layer && isPlaceholder(leaf)) return;
  const remedy = leaf.value.length === 0 ? ". If the first key is an empty section, delete it" : "";
  refuse(
    leaf,
    `collides with ${quotedKey(below)}: a name cannot be both a value and a map${remedy}`,
  );
}

/** Returns the value as tokens of JSON. */
export function tokensOf(setting: Setting, { isAllStrings }: NestedOptions): string[] {
  const typed = typedTextOf(setting);
  const tokens = jsonTokens(jsonValueOf(isAllStrings ? { ...typed, type: "string" } : typed));
  let depth = setting.path.length;
  for (const token of tokens) {
    if (token === "[" || token === "{") depth++;
    if (token === "]" || token === "}") depth--;
    checkDepth(setting, depth);
  }
  return tokens;
}

function checkDepth(setting: Setting, depth: number): void {
  if (depth > depthMax) refuse(setting, `is nested more than ${depthMax} levels deep`);
}

export function jsonText(settings: readonly Setting[], options: NestedOptions): string {
  const write = (tree: Tree<Setting>, indent: string): string => {
    const members = [...tree].map(([name, { setting, children }]) => {
      const value = children ? write(children, `${indent}  `) : tokensOf(setting, options).join("");
      return `\n${indent}  ${JSON.stringify(name)}: ${value}`;
    });
    return `{${members.join(",")}\n${indent}}`;
  };
  return `${write(checkedTreeOf(settings), "")}\n`;
}
