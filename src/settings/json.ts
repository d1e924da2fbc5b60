// Writes nested JSON and YAML. Every string in YAML is quoted, so YAML 1.1 and 1.2 read the same values.
import { unicodeEscape } from "../configuration/render/properties.ts";
import { refuse, type Setting, valueText } from "./settings.ts";
import { isTypedValue, jsonTokens, quotedKey, type Tree, treeOf } from "./index.ts";

interface NestedOptions {
  readonly isAllStrings: boolean;
}

/** The limit of an import. */
const depthMax = 100;
/** YAML allows 1,024 characters between the start of a name and its colon. */
const yamlNameLengthMax = 1000;

function checkedTreeOf(settings: readonly Setting[]): Tree<Setting> {
  for (const setting of settings) {
    if (setting.path.includes("")) refuse(setting, "has an empty segment in its name");
    checkDepth(setting, setting.path.length);
  }
  return treeOf(settings, checkPlaceholder);
}

/** Defaults often have an empty map, such as `resources: {}`, for a later layer to fill. */
function checkPlaceholder(leaf: Setting, below: Setting): void {
  if (leaf.layer < below.layer && valueText(leaf) === "{}") return;
  const remedy = leaf.value.length === 0 ? ". If the first key is an empty section, delete it" : "";
  refuse(
    leaf,
    `collides with ${quotedKey(below)}: a name cannot be both a value and a map${remedy}`,
  );
}

/** Returns the value as tokens of JSON. */
function tokensOf(setting: Setting, { isAllStrings }: NestedOptions): string[] {
  const text = valueText(setting);
  const isTyped = !isAllStrings && isTypedValue(text);
  const tokens = isTyped ? jsonTokens(text) : [JSON.stringify(text)];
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

export function yamlText(settings: readonly Setting[], options: NestedOptions): string {
  const write = (tree: Tree<Setting>, indent: string): string => {
    const members = [...tree].map(([name, { setting, children }]) => {
      const start = `${indent}${yamlName(setting, name)}:`;
      if (children) return `${start}\n${write(children, `${indent}  `)}`;
      const tokens = tokensOf(setting, options).map((token, index, all) =>
        all[index + 1] === ":" ? yamlName(setting, JSON.parse(token) as string) : yamlToken(token),
      );
      return `${start} ${tokens.join("")}\n`;
    });
    return members.join("");
  };
  return write(checkedTreeOf(settings), "") || "{}\n";
}

function yamlName(setting: Setting, name: string): string {
  const isPlain =
    /^[a-z][\w.-]*$/i.test(name) && !/^(?:y|n|yes|no|on|off|true|false|null)$/i.test(name);
  const text = isPlain ? name : yamlToken(JSON.stringify(name));
  if (text.length > yamlNameLengthMax) refuse(setting, "has a name that is too long for YAML");
  return text;
}

function yamlToken(token: string): string {
  if (token === "," || token === ":") return `${token} `;
  // YAML 1.1 would read 1e3 as a string.
  if (/^-?[\d.]+e/i.test(token)) return `!!float ${token}`;
  // JSON leaves these characters as they are, but YAML forbids them or treats them as line breaks.
  return token.replaceAll(/[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]/g, unicodeEscape);
}
