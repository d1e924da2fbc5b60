// Turns a stored value into a schema whose keywords all have the right form.
import { escapeForTerminal } from "../../../base/index.ts";
import { type Fields, type Invalid, isObject, parseObject } from "../../../settings/index.ts";
import { type Draft, forms } from "./keywords.ts";
import { resolveReference, type Subschema } from "./references.ts";

const schemaBytesMax = 1024 * 1024;
const shownPointerLengthMax = 200;

export interface Schema {
  readonly draft: Draft;
  readonly root: Fields;
  /** The target of each `$ref` that has one in this document. */
  readonly references: Readonly<Record<string, Subschema>>;
  readonly hasWriteOnly: boolean;
}

const drafts = new Map<string, Draft>([
  ["draft-04/schema", "4"],
  ["draft-06/schema", "7"],
  ["draft-07/schema", "7"],
  ["draft/2019-09/schema", "2019-09"],
  ["draft/2020-12/schema", "2020-12"],
  // Many Helm charts name no particular draft, and were written for draft 7.
  ["schema", "7"],
]);

/** Pydantic writes 2020-12 without saying so. */
function draftOf({ $schema: address }: Fields): Draft | undefined {
  if (address === undefined) return "2020-12";
  if (typeof address !== "string") return undefined;
  return drafts.get(/^https?:\/\/json-schema\.org\/([^#]*)#?$/.exec(address)?.[1] ?? "");
}

/** Visits each subschema once and without recursion, because the document may be cyclic or deeply nested. */
function checkedSchemaOf(root: Fields, draft: Draft): Schema | Invalid {
  const references = Object.create(null) as Record<string, Subschema>;
  const pending = new Map<Fields, string>([[root, "#"]]);
  const add = (subschema: unknown, pointer: string): void => {
    if (isObject(subschema) && !pending.has(subschema))
      pending.set(subschema, pointer.slice(-shownPointerLengthMax));
  };
  for (const [subschema, pointer] of pending) {
    for (const [keyword, value] of Object.entries(subschema)) {
      const form = forms.get(keyword);
      if (form?.fits(value, draft) === false)
        return {
          problem: `"${keyword}" at ${escapeForTerminal(pointer)} must be ${form.description}`,
        };
      for (const [rest, inner] of form?.subschemas?.(value) ?? [])
        add(inner, `${pointer}/${keyword}${rest}`);
      const target = keyword === "$ref" ? resolveReference(root, value as string) : undefined;
      if (target === undefined) continue;
      references[value as string] = target;
      add(target, value as string);
    }
  }
  const hasWriteOnly = [...pending.keys()].some((each) => each["writeOnly"] === true);
  return { draft, root, references, hasWriteOnly };
}

export function parseSchema(bytes: Uint8Array): Schema | Invalid {
  if (bytes.length > schemaBytesMax) return { problem: "it is larger than 1 MiB" };
  const parsed = parseObject(bytes);
  if ("problem" in parsed) return parsed;
  const root = parsed.fields;
  const draft = draftOf(root);
  if (draft === undefined) return { problem: '"$schema" names an unknown draft. Use 7 or 2020-12' };
  // A file of settings, or an error message, may have been stored by mistake.
  if (!Object.keys(root).some((keyword) => forms.has(keyword)))
    return { problem: "it has no keyword of JSON Schema that describes settings" };
  const schema = checkedSchemaOf(root, draft);
  if ("problem" in schema || [root["type"] ?? "object"].flat().includes("object")) return schema;
  return { problem: "it does not describe an object" };
}
