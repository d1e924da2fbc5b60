// Writes nested YAML. Every string is quoted, so YAML 1.1 and 1.2 read the same values.
import {
  checkedTreeOf,
  type NestedOptions,
  refuse,
  type Setting,
  tokensOf,
  type Tree,
} from "../../settings/index.ts";
import { unicodeEscape } from "./properties.ts";

/** YAML allows 1,024 characters between the start of a name and its colon. */
const yamlNameLengthMax = 1000;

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
