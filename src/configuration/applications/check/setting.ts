// Checks one setting against its application's schema.
import { unreachable } from "../../../base/index.ts";
import { textOf } from "../../../values/index.ts";
import { type Definition, jsonOf } from "../../../settings/index.ts";
import { shown } from "../schema/expectation.ts";
import { isSecretPlace } from "../schema/help.ts";
import { isFlat, locate, type Location, type Place } from "../schema/locate.ts";
import { nearestPath } from "../schema/nearest-name.ts";
import type { Schema } from "../schema/parse.ts";
import type { Subschema } from "../schema/references.ts";
import { demandsSomething, hasType, rulesOf } from "../schema/rules.ts";
import { checkFile } from "./file.ts";
import { demandOf, fits, misfitOf, UnusableRulesError } from "./fit.ts";
import { failed, notChecked, passed, type Verdict } from "./verdict.ts";

export interface CheckedSetting {
  readonly keyName: string;
  /** The path after the prefixes are combined. */
  readonly path: readonly string[];
  readonly value: Uint8Array;
  readonly isFile: boolean;
  /** Why a name that the schema forbids may still be right, if there is a reason. */
  readonly excuse: string | undefined;
  /** Leaves out the search for a similar name, which takes far longer than the check. */
  readonly skipsSuggestion?: boolean;
}

const unknownName = "is not a known setting";
const noRule = notChecked("the schema has no rule for it");

function hasPlaceholder(text: string): boolean {
  const start = text.indexOf("${");
  return start >= 0 && text.includes("}", start);
}

/** A map may restrict the names of its entries. A variable's name has lost its case, so it cannot be checked. */
function whyInvalidEntry({ path, parent }: Place): string | undefined {
  if (parent === undefined) return undefined;
  const subschemas = parent.rules.parts.flatMap((part) => part["propertyNames"] ?? []);
  const rules = rulesOf(parent.rules.schema, subschemas as Subschema[]);
  const name = path.at(-1)!;
  if (fits(name, rules)) return whyInvalidEntry(parent);
  return `has the name "${shown(name)}", which ${demandOf(rules, { isSecret: false })}`;
}

function checkValue(place: Place, text: string): Verdict {
  const { rules } = place;
  if (!demandsSomething(rules)) return noRule;
  if (hasPlaceholder(text)) return notChecked("its value contains ${…}");
  // A later prefix may fill an empty map. What then remains missing is reported separately.
  if (text === "{}" && hasType(rules, "object")) return passed;
  // Types come from spelling, so the program may take "80" as a text or as a number.
  const json = jsonOf(text);
  if (fits(text, rules) || (json !== undefined && fits(json, rules))) return passed;
  return failed(misfitOf(json ?? text, rules, { isSecret: isSecretPlace(place), isFile: false }));
}

function unknownNameText(
  { place, rest }: Location & { kind: "unknown" },
  { separator }: Definition,
): string {
  const nearest = nearestPath(place.rules, rest);
  if (nearest === undefined) return unknownName;
  return `${unknownName}. Did you mean ${shown([...place.path, ...nearest].join(separator))}?`;
}

function verdictOf(schema: Schema, definition: Definition, setting: CheckedSetting): Verdict {
  const { keyName, excuse } = setting;
  const text = textOf(setting.value);
  if (text === undefined) return notChecked("its value is not UTF-8 text");
  if (setting.isFile && hasPlaceholder(text)) return notChecked("its value contains ${…}");
  if (setting.isFile) return checkFile(schema, definition, { keyName, text });
  const location = locate(schema, definition, setting.path);
  switch (location.kind) {
    case "undecided":
      return noRule;
    case "unknown":
      if (excuse !== undefined) return notChecked(`the schema does not know it, and ${excuse}`);
      if (setting.skipsSuggestion === true) return failed(unknownName);
      return failed(unknownNameText(location, definition));
    case "below-value": {
      const { path, rules } = location.place;
      const demand = demandOf(rules, { isSecret: isSecretPlace(location.place) });
      return failed(`is inside ${shown(path.join(definition.separator))}, which ${demand}`);
    }
    case "found": {
      const invalid = isFlat(definition) ? undefined : whyInvalidEntry(location.place);
      if (invalid === undefined) return checkValue(location.place, text);
      if (excuse === undefined) return failed(invalid);
      return notChecked(`the schema does not know it, and ${excuse}`);
    }
    default:
      return unreachable(location);
  }
}

/** This runs the schema's patterns, so the caller must limit its time. */
export function checkSetting(
  schema: Schema,
  definition: Definition,
  setting: CheckedSetting,
): Verdict {
  try {
    return verdictOf(schema, definition, setting);
  } catch (error) {
    if (error instanceof UnusableRulesError) return notChecked(error.message);
    if (error instanceof RangeError) return notChecked("the value is nested too deeply");
    throw error;
  }
}
