// Arranges settings as one JSON object, and refuses those that do not fit into one.
import { textOf } from "../io/text/index.ts";
import { memoized } from "./memoized.ts";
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
  const json = jsonValueOf(isAllStrings ? { ...typed, type: "string" } : typed);
  const tokens = json.startsWith("[") || json.startsWith("{") ? jsonTokens(json) : [json];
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

const memberOf = memoized(
  (setting: Setting, isAllStrings: boolean): string =>
    `${JSON.stringify(setting.path.at(-1))}: ${tokensOf(setting, { isAllStrings }).join("")}`,
);

/** `root` comes from `checkedTreeOf`. */
export function jsonText(root: Tree<Setting>, { isAllStrings }: NestedOptions): string {
  const pieces: string[] = [];
  const write = (tree: Tree<Setting>, lineStart: string): void => {
    const inner = `${lineStart}  `;
    const between = `,${inner}`;
    let before = inner;
    pieces.push("{");
    for (const [name, { setting, children }] of tree) {
      pieces.push(before, children ? `${JSON.stringify(name)}: ` : memberOf(setting, isAllStrings));
      if (children) write(children, inner);
      before = between;
    }
    pieces.push(lineStart, "}");
  };
  write(root, "\n");
  pieces.push("\n");
  return pieces.join("");
}
