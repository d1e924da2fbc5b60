// Combines what all known applications declare into one rule for hiding values.
import type { Etcd } from "../../client/index.ts";
import { applicationsPrefix, type Definition, parseObject } from "../../settings/index.ts";
import {
  type Application,
  hasLostMark,
  type KeyChange,
  parseSchema,
  prefixesOf,
  type WriteOnlyRule,
  writeOnlyRuleOf,
} from "../applications/index.ts";

interface Rule {
  readonly prefixes: readonly string[];
  /** It is unknown which settings a schema marks if it is not JSON, or has lost a mark. */
  readonly isUnknown?: boolean;
  readonly rule: WriteOnlyRule;
}

/** The rules of the schemas and of the prefixes for secrets, by their keys and revisions. */
export type Rules = ReadonlyMap<string, Rule>;

function ruleOf(definition: Definition, schema: Uint8Array): Rule {
  const parsed = parseObject(schema);
  const isBroken = "problem" in parseSchema(schema);
  return {
    prefixes: prefixesOf(definition),
    isUnknown: "problem" in parsed || hasLostMark(parsed.fields, { isBroken }),
    rule: writeOnlyRuleOf(definition, schema),
  };
}

/**
 * Reads only the schemas that `known` does not have in their present version. The schema of one environment
 * counts for all of them, because a secret of the next build may already be stored for production.
 */
export async function readRules(
  etcd: Etcd,
  applications: readonly Application[],
  { known, signal }: { readonly known?: Rules | undefined; readonly signal?: AbortSignal } = {},
): Promise<Rules> {
  const rules = new Map<string, Rule>();
  for (const { name, definition, modRevision, schemaRevisions } of applications) {
    const secrets = definition.environments.flatMap((environment) => environment.secrets ?? []);
    if (secrets.length > 0) rules.set(name, { prefixes: secrets, rule: () => true });
    for (const [key, revision] of schemaRevisions) {
      const id = `${key}/${modRevision}/${revision}`;
      const cached = known?.get(id);
      if (cached !== undefined) {
        rules.set(id, cached);
        continue;
      }
      const pair = await etcd.get(key, { signal });
      if (pair === undefined) continue;
      rules.set(id, ruleOf(definition, pair.bytes));
    }
  }
  return rules;
}

function anyOf(rules: readonly Rule[]): WriteOnlyRule {
  return (key, value) => {
    // A table asks about thousands of keys, so it must be cheap to pass over hundreds of applications.
    const text = Buffer.from(key).toString();
    return rules.some(
      ({ prefixes, isUnknown, rule }) =>
        prefixes.some((prefix) => text.startsWith(prefix)) &&
        (isUnknown === true || rule(key, value)),
    );
  };
}

/** The rule for hiding: it is true for a key that is declared as a secret, or may be. */
export const combinedRule = (rules: Rules): WriteOnlyRule => anyOf([...rules.values()]);

/** The rule for storing: it is true only for a key that is known to be declared as a secret. */
export const declaredRule = (rules: Rules): WriteOnlyRule =>
  anyOf([...rules.values()].map((each) => ({ ...each, isUnknown: false })));

/** Adds the schemas that these changes publish. */
export function withWrittenSchemas(
  rules: Rules,
  applications: readonly Application[],
  changes: readonly KeyChange[],
): Rules {
  const all = new Map(rules);
  for (const { key, wanted } of changes) {
    const text = Buffer.from(key).toString();
    if (wanted === undefined || !text.startsWith(applicationsPrefix) || !text.endsWith("/schema"))
      continue;
    const owner = applications.find(({ name }) => text.startsWith(`${applicationsPrefix}${name}/`));
    if (owner !== undefined) all.set(text, ruleOf(owner.definition, wanted.value));
  }
  return all;
}
