// Finds the types that a schema allows for a setting, so that a writer can store the right one.
import { isDeepStrictEqual } from "node:util";
import {
  type Definition,
  type Fields,
  pathOf,
  readAs,
  type ValueType,
  valueTypes,
} from "../../../settings/index.ts";
import { isWholeFile } from "../naming.ts";
import { listedValuesOf, storedTextOf } from "./expectation.ts";
import { isFlat, locate } from "./locate.ts";
import type { Schema } from "./parse.ts";
import type { Subschema } from "./references.ts";
import { itemOf, listIn, memberOf, type Rules, rulesOf, type Step } from "./rules.ts";

/** Alternatives may refer to each other, and there may be thousands. */
const visitsMax = 500;

export function typeOfValue(value: unknown): ValueType {
  if (value === null) return "null";
  return Array.isArray(value) ? "array" : (typeof value as ValueType);
}

function ownRulesAllow(part: Fields, type: ValueType): boolean {
  const named = [part["type"] ?? type].flat();
  if (!named.includes(type) && !(type === "number" && named.includes("integer"))) return false;
  return !("enum" in part) || listIn(part, "enum").some((value) => typeOfValue(value) === type);
}

/** If the text spells a listed value, only the types that make it a listed one are of use. */
function typesAsListed(rules: Rules, text: string): readonly ValueType[] {
  const listed = listedValuesOf(rules) ?? [];
  if (!listed.some((value) => storedTextOf(value) === text)) return valueTypes;
  return valueTypes.filter((type) => {
    const json = readAs(text, type);
    return json !== undefined && listed.some((value) => isDeepStrictEqual(value, JSON.parse(json)));
  });
}

/** A type is left out only if no value of it can fit, or if `text` cannot. */
export function allowedTypesOf(rules: Rules, text?: string): ValueType[] {
  return (text === undefined ? valueTypes : typesAsListed(rules, text)).filter((type) => {
    let visitsLeft = visitsMax;
    const allowsOne = (choices: readonly unknown[]): boolean =>
      choices.length === 0 ||
      choices.some((each) => each !== false && allows(rulesOf(rules.schema, [each as Subschema])));
    const allows = ({ parts, isNullable }: Rules): boolean => {
      if (visitsLeft-- < 0 || (type === "null" && isNullable)) return true;
      return parts.every(
        (part) =>
          ownRulesAllow(part, type) &&
          allowsOne(listIn(part, "anyOf")) &&
          allowsOne(listIn(part, "oneOf")),
      );
    };
    return allows(rules);
  });
}

/**
 * Returns the types that a key without its prefix may have. `inner` leads to an item or member inside its
 * value. The result is undefined for a value that arrives as text whatever its type is: a variable, a
 * property or a whole file.
 */
export function allowedTypesAt(
  application: { readonly definition: Definition; readonly schema: Schema | undefined },
  keyName: string,
  inner: readonly (string | number)[] = [],
  text?: string,
): readonly ValueType[] | undefined {
  const { definition, schema } = application;
  if (isFlat(definition) || isWholeFile(definition, keyName)) return undefined;
  const location = schema && locate(schema, definition, pathOf(keyName, definition.separator));
  let step: Step = location?.kind === "found" ? location.place.rules : "undecided";
  for (const part of inner) {
    if (typeof step === "string") break;
    step = typeof part === "number" ? itemOf(step, part) : memberOf(step, part);
  }
  return typeof step === "string" ? valueTypes : allowedTypesOf(step, text);
}
