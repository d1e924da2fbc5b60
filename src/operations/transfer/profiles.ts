// Chooses among the documents of a Spring file, of which some apply only under a profile.
import { OperationError } from "../connection/index.ts";
import { type ImportFile, quoted } from "./import-file.ts";
import type { Tree } from "./syntax-tree.ts";

export interface Setting {
  readonly line: number;
  readonly key: string;
  /** The name that Spring gives it, with dots. */
  readonly property: string;
  readonly value: string;
  /** The value as it was parsed, in a format that has types. */
  readonly tree?: Tree;
}

type Document = readonly Setting[];

/** `spring.profiles` is the form from before Spring Boot 2.4. */
const onProfile = /^spring\.(?:config\.activate\.on[-_]?profile|profiles)(?:\[\d+\])?$/i;
const onPlatform = /^spring\.config\.activate\.on[-_]?cloud[-_]?platform$/i;
const isCondition = ({ property, value }: Setting): boolean =>
  value !== "" && (onProfile.test(property) || onPlatform.test(property));

/** A list in YAML arrives as JSON, whose brackets and quotes mean nothing here. */
const tokensOf = (expression: string): string[] =>
  expression.match(/[!&|(),]|[^\s!&|(),[\]"]+/g) ?? [];
const isName = (token: string): boolean => !"!&|(),".includes(token);
const tokensMax = 1000;

/**
 * With profiles, it returns the settings that apply to them, and a later document overrides an earlier one.
 * Without any, it returns all settings, and refuses a file in which that would merge a profile.
 */
export function chooseSettings(
  file: ImportFile,
  documents: readonly Document[],
  profiles: readonly string[],
): Setting[] {
  const conditions = documents.flat().filter(isCondition);
  const names = new Set(conditions.flatMap(({ value }) => tokensOf(value)).filter(isName));
  for (const name of names) file.profiles.add(name);
  if (profiles.length === 0) {
    if (documents.length < 2) return documents.flat();
    if (conditions.length > 0)
      file.refuse(
        conditions[0]!.line,
        `this file has settings for the Spring profiles ${[...names].map(quoted).join(", ")}. ` +
          "Choose one with --profile NAME, or import the main settings with --profile default",
      );
    file.note(documents[1]![0]?.line ?? 1, `the file's ${documents.length} documents are merged`);
    return documents.flat();
  }
  for (const name of profiles)
    if (name !== "default" && !names.has(name))
      file.note(1, `no document uses the profile ${quoted(name)}`);
  const settings = documents
    .filter((document) => applies(file, document, profiles))
    .reduce(overridden, []);
  for (const { line, property } of settings)
    if (/^spring\.profiles\.(?:active|default|include|group)\b/.test(property))
      file.note(
        line,
        `${quoted(property)} is stored, but only --profile selects which documents are imported`,
      );
  return settings.filter((setting) => !isCondition(setting));
}

/**
 * Refuses a profile that none of the files names, because a typo would import the main settings. Files
 * without any profiles offer no wrong choice, so they pass.
 */
export function checkProfiles(chosen: readonly string[], named: readonly string[]): void {
  const unknown = chosen.find((name) => name !== "default" && !named.includes(name));
  if (unknown === undefined || named.length === 0) return;
  throw new OperationError(
    `no document uses the profile ${quoted(unknown)}. ` +
      `Choose from ${[...new Set(named)].map(quoted).join(", ")}, ` +
      "or import the main settings with --profile default",
  );
}

/** A property keeps the key of its first spelling. A list such as `a[0]`, `a[1]` is replaced as a whole. */
function overridden(earlier: Document, later: Document): Document {
  const stemOf = ({ property }: Setting): string => property.replace(/\[\d+\].*/, "");
  const replaced = new Set(later.map(stemOf));
  const keys = new Map(earlier.map(({ property, key }) => [property, key]));
  return [
    ...earlier.filter((setting) => !replaced.has(stemOf(setting))),
    ...later.map((setting) => ({ ...setting, key: keys.get(setting.property) ?? setting.key })),
  ];
}

const applies = (file: ImportFile, document: Document, profiles: readonly string[]): boolean =>
  [onProfile, onPlatform].every((kind) => {
    const conditions = document.filter((each) => isCondition(each) && kind.test(each.property));
    return conditions.length === 0 || conditions.some((each) => matches(file, each, profiles));
  });

/** Evaluates an expression such as `prod & (eu | !us), test`. As in Spring, & and | mix only in brackets. */
function matches(file: ImportFile, { line, value }: Setting, profiles: readonly string[]): boolean {
  const tokens = tokensOf(value);
  const fail = (): never => file.refuse(line, `${quoted(value)} is not a valid profile expression`);
  const take = (token: string): boolean => tokens[0] === token && tokens.shift() !== undefined;
  const operand = (): boolean => {
    if (take("!")) return !operand();
    if (take("(")) {
      const inner = expression();
      return take(")") ? inner : fail();
    }
    const name = tokens.shift() ?? fail();
    return isName(name) ? profiles.includes(name) : fail();
  };
  const expression = (): boolean => {
    const operands = [operand()];
    const operator = tokens[0] === "&" ? "&" : "|";
    while (take(operator)) operands.push(operand());
    return operator === "&" ? !operands.includes(false) : operands.includes(true);
  };
  if (tokens.length > tokensMax) fail();
  const alternatives = [expression()];
  while (take(",")) alternatives.push(expression());
  return tokens.length === 0 ? alternatives.includes(true) : fail();
}
