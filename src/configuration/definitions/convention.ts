// The prefixes that an application gets unless its maker chooses others.
import { escapeForTerminal, OperationError } from "../../base/index.ts";
import type { Environment } from "../../settings/index.ts";

export const environmentPlaceholder = "{env}";

/** It is outside the application's folder, so that a grant on that folder shows no secret. */
export const secretsPrefixOf = (application: string, environment: string): string =>
  `secrets/${application}/${environment}/`;

/**
 * `templates` replace the conventional prefixes. Those are optional, because they are empty at first.
 *
 * @throws OperationError if the environment would have no prefix of its own.
 */
export function newEnvironment(
  application: string,
  name: string,
  templates: readonly string[] = [],
): Environment {
  const secrets = secretsPrefixOf(application, name);
  if (templates.length === 0) {
    if (name === "shared")
      throw new OperationError('"shared" names the layer that all environments share');
    const prefixes = [`${application}/shared/`, `${application}/${name}/`];
    return { name, prefixes, optional: prefixes, secrets };
  }
  const last = templates.at(-1)!;
  if (!last.includes(environmentPlaceholder))
    throw new OperationError(
      `the last prefix is the environment's own, so ${escapeForTerminal(last)} must contain ${environmentPlaceholder}`,
    );
  const prefixes = templates.map((each) => each.split(environmentPlaceholder).join(name));
  return { name, prefixes, secrets };
}
