// Turns the parts of an operation into what a user would type, for any driver.
import type { ValueType } from "../../../src/settings/index.ts";
import type { Site } from "./site.ts";
import { partsOf } from "./state.ts";
import { definitionKey, type Operation, type Promote, secretsPrefix, type Value } from "./steps.ts";
import { modelKeyOf } from "./stored-keys.ts";

interface Definition {
  environments: { name: string; prefixes: string[]; optional?: string[]; secrets?: string }[];
}

export function textAndTypeOf(value: Value): { text: string; type: ValueType } {
  const parsed: unknown = JSON.parse(value);
  if (parsed === null) return { text: "", type: "null" };
  const type = Array.isArray(parsed) ? "array" : (typeof parsed as ValueType);
  return { text: typeof parsed === "string" ? parsed : value, type };
}

/** The names of a promotion. The product names a list by its items. */
export async function itemsOf(site: Site, { names, from, to }: Promote): Promise<string[]> {
  if (!names.some((name) => name.endsWith("[]"))) return [...names];
  const keys = [...(await site.snapshot()).stored.keys()].filter((key) => key.endsWith("]"));
  return names.flatMap((name) => {
    const items = [from, "shared", to]
      .map((env) => keys.filter((key) => modelKeyOf(key) === `shop/${env}/${name}`))
      .find((found) => found.length > 0);
    return items?.map((key) => partsOf(key).name) ?? name.replace("[]", "[0]");
  });
}

/** The stored definition with a mistake in one environment. */
export async function misdefined(
  site: Site,
  { env, mistake }: Operation & { kind: "misdefine" },
): Promise<string> {
  const definition = JSON.parse((await site.root.get(definitionKey))!.text) as Definition;
  const environment = definition.environments.find(({ name }) => name === env)!;
  if (mistake === "open secrets") {
    environment.prefixes.unshift(environment.secrets!);
    delete environment.secrets;
  } else if (mistake === "left secrets") {
    // The environment is removed, now or earlier, and another one reads its secrets as settings.
    definition.environments = definition.environments.filter(({ name }) => name !== env);
    definition.environments[0]!.prefixes.unshift(secretsPrefix(env));
  } else if (mistake === "shared secrets") {
    definition.environments.find((other) => other !== environment)!.secrets = environment.secrets!;
  } else if (mistake === "no secrets") delete environment.secrets;
  else {
    const outer = env === "prod" ? "staging" : "prod";
    environment.prefixes = ["shop/shared/", `shop/${outer}/inner/`];
    environment.optional = environment.prefixes;
  }
  return JSON.stringify(definition);
}
