// Checks one setting against its application's schema.
import { unreachable } from "../../../base/index.ts";
import {
  type Definition,
  jsonValueOf,
  possibleTypesOf,
  readAs,
  type TypedBytes,
  type TypedText,
  typeForSchema,
  typeNames,
  typeOf,
  type ValueType,
} from "../../../settings/index.ts";
import { textOf } from "../../values/index.ts";
import { mayBeFile } from "../naming.ts";
import { shown } from "../schema/expectation.ts";
import { isSecretPlace } from "../schema/help.ts";
import { isFlat, locate, type Location, type Place } from "../schema/locate.ts";
import { nearestPath } from "../schema/nearest-name.ts";
import type { Schema } from "../schema/parse.ts";
import type { Subschema } from "../schema/references.ts";
import { demandsSomething, hasType, rulesOf } from "../schema/rules.ts";
import { allowedTypesOf } from "../schema/types.ts";
import { checkFile } from "./file.ts";
import { demandOf, fits, judgeValue, UnusableRulesError } from "./fit.ts";
import { failed, notChecked, passed, type Verdict } from "./verdict.ts";

export interface CheckedSetting extends TypedBytes {
  readonly keyName: string;
  /** The path after the prefixes are combined. */
  readonly path: readonly string[];
  readonly isFile: boolean;
  /** Why a name that the schema forbids may still be right, if there is a reason. */
  readonly excuse: string | undefined;
  /** Leaves out the search for a similar name, which takes far longer than the check. */
  readonly skipsSuggestion?: boolean;
}

const unknownName = "is not a known setting";
const noRule = notChecked("the schema has no rule for it");
const unlistedFile = notChecked(
  "the schema has no rule for it. If it is a whole file, list it among the definition's files",
);

/** A map may restrict the names of its entries. A variable's name has lost its case, so it cannot be checked. */
function whyInvalidEntry({ path, parent }: Place): string | undefined {
  if (parent === undefined) return undefined;
  const subschemas = parent.rules.parts.flatMap((part) => part["propertyNames"] ?? []);
  const rules = rulesOf(parent.rules.schema, subschemas as Subschema[]);
  const name = path.at(-1)!;
  if (fits(name, rules)) return whyInvalidEntry(parent);
  return `has the name "${shown(name)}", which ${demandOf(rules, { isSecret: false })}`;
}

function judgeAs(type: ValueType, text: string, place: Place): Verdict {
  const value: unknown = JSON.parse(readAs(text, type)!);
  return judgeValue(value, place.rules, { isSecret: isSecretPlace(place), isFile: false });
}

/** A variable or property is text, which its program converts to the schema's type. */
function checkText(place: Place, text: string): Verdict {
  const allowed = allowedTypesOf(place.rules);
  const types = possibleTypesOf(text).filter((type) => allowed.includes(type));
  const verdicts = types.map((type) => judgeAs(type, text, place));
  const best = verdicts.find(({ outcome }) => outcome !== "failed");
  return best ?? verdicts[0] ?? judgeAs("string", text, place);
}

/** Judges only the value that `render` writes and the client starts from. */
function checkTyped(place: Place, typed: TypedText): Verdict {
  const { text } = typed;
  const type = typeOf(typed);
  const verdict = judgeAs(type, text, place);
  if (verdict.outcome !== "failed") return verdict;
  const fittingType = typeForSchema({ text }, allowedTypesOf(place.rules, text));
  if (fittingType === type || judgeAs(fittingType, text, place).outcome !== "passed")
    return verdict;
  return { ...verdict, reason: `is ${typeNames[type]}, but ${verdict.reason}`, fittingType };
}

function checkValue(place: Place, typed: TypedText, definition: Definition): Verdict {
  const { rules } = place;
  if (!demandsSomething(rules)) return noRule;
  // Other keys may fill an empty map. What then remains missing is reported separately.
  if (jsonValueOf(typed) === "{}" && hasType(rules, "object")) return passed;
  return isFlat(definition) ? checkText(place, typed.text) : checkTyped(place, typed);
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
  if (setting.isFile) return checkFile(schema, definition, { keyName, text });
  const location = locate(schema, definition, setting.path);
  switch (location.kind) {
    case "undecided":
      return mayBeFile(text) ? unlistedFile : noRule;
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
      if (invalid === undefined)
        return checkValue(location.place, { text, type: setting.type }, definition);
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
    const verdict = verdictOf(schema, definition, setting);
    const other = verdict.outcome === "failed" ? schema.inOtherDialect : undefined;
    if (other === undefined) return verdict;
    const { outcome } = verdictOf(other, definition, { ...setting, skipsSuggestion: true });
    return outcome === "passed"
      ? notChecked("JavaScript and Python read the schema's pattern differently")
      : verdict;
  } catch (error) {
    if (error instanceof UnusableRulesError) return notChecked(error.message);
    if (error instanceof RangeError) return notChecked("the value is nested too deeply");
    throw error;
  }
}
