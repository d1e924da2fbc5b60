// Combines the schemas of all known applications into one rule for hiding values.
import {
  type Application,
  prefixesOf,
  schemaKeyOf,
  type WriteOnlyRule,
  writeOnlyRuleOf,
} from "../../../configuration/applications/index.ts";
import type { Context } from "../context.ts";

/** The rule of each application that has a schema, by its name and revisions. */
export type Rules = ReadonlyMap<
  string,
  { readonly prefixes: readonly string[]; readonly rule: WriteOnlyRule }
>;

/** Reads only the schemas that `known` does not have in their present version. */
export async function readRules(
  { etcd, signal }: Context,
  applications: readonly Application[],
  known: Rules | undefined,
): Promise<Rules> {
  const rules = new Map(known);
  const unused = new Set(rules.keys());
  for (const { name, definition, modRevision, schemaRevision } of applications) {
    const id = `${name}/${modRevision}/${schemaRevision}`;
    if (unused.delete(id) || schemaRevision === 0) continue;
    const pair = await etcd.get(schemaKeyOf(name), { signal });
    if (pair === undefined) continue;
    const prefixes = prefixesOf(definition);
    rules.set(id, { prefixes, rule: writeOnlyRuleOf(definition, pair.bytes) });
  }
  for (const id of unused) rules.delete(id);
  return rules;
}

export function combinedRule(rules: Rules): WriteOnlyRule {
  const all = [...rules.values()];
  return (key, value) => {
    // A table asks about thousands of keys, so it must be cheap to pass over hundreds of applications.
    const text = Buffer.from(key).toString();
    return all.some(
      ({ prefixes, rule }) =>
        prefixes.some((prefix) => text.startsWith(prefix)) && rule(key, value),
    );
  };
}
