// The one value that knows all parts of an environment. A caller that lists prefixes itself forgets one.
import { OperationError } from "../../base/index.ts";
import {
  canaryKeyOf,
  definitionKeyOf,
  type Environment,
  type EnvironmentName,
  schemaKeyOf,
  slotOf,
  statusesPrefixOf,
} from "../../settings/index.ts";
import {
  type Application,
  declaredApplicationOf,
  environmentSchemaKeyOf,
  layerPrefixesOf,
  ownPrefixOf,
} from "../applications/index.ts";
import { environmentOf } from "../environments/index.ts";
import { grantedParts, mayHideKeys } from "../permissions/index.ts";
import { rangeOf, type RangeSet, unionOf } from "../ranges/index.ts";
import type { Centre } from "./centre.ts";

export interface EnvironmentParts {
  readonly application: Application;
  /** Its entry in the definition. */
  readonly declared: Environment;
  readonly name: EnvironmentName;
  /** Its settings are written to this prefix. */
  readonly own: string;
  readonly secrets: string | undefined;
  /** The prefixes that its machines read, in order: the shared ones, its own, and its secrets. */
  readonly layers: readonly string[];
  /** Its own schema, and the application's, which applies if it has none. */
  readonly schemaKeys: { readonly own: string; readonly application: string };
  /** Its requests and their decisions are filed under these. A secret is never requested. */
  readonly requestTargets: readonly string[];
  readonly canaryKey: Uint8Array;
  readonly statusesPrefix: string;
  /** Every key that decides what its machines get or accept: the layers, the schemas and the definition. */
  readonly ranges: RangeSet;
}

function partsOf(application: Application, declared: Environment): EnvironmentParts {
  const name = { app: application.name, env: declared.name };
  const layers = layerPrefixesOf(declared);
  const schemaKeys = {
    own: environmentSchemaKeyOf(name.app, name.env),
    application: schemaKeyOf(name.app),
  };
  const keys = [definitionKeyOf(name.app), schemaKeys.own, schemaKeys.application];
  return {
    application,
    declared,
    name,
    own: ownPrefixOf(declared),
    secrets: declared.secrets,
    layers,
    schemaKeys,
    requestTargets: declared.prefixes,
    canaryKey: canaryKeyOf(slotOf({ environment: name })!),
    statusesPrefix: statusesPrefixOf(name),
    ranges: unionOf([...layers.map((prefix) => ({ prefix })), ...keys].map(rangeOf)),
  };
}

/** In the order of promotion. */
export const environmentsOf = (application: Application): EnvironmentParts[] =>
  application.definition.environments.map((declared) => partsOf(application, declared));

/** @throws OperationError if the user knows no such application or environment. */
export async function readEnvironment(
  centre: Centre,
  { app, env }: EnvironmentName,
): Promise<EnvironmentParts> {
  const application = declaredApplicationOf((await centre.knowledge()).known, app);
  return partsOf(application, environmentOf(application, env));
}

/** One environment, or without `env` all of the application's. */
export async function readEnvironments(
  centre: Centre,
  { app, env }: { readonly app: string; readonly env?: string | undefined },
): Promise<EnvironmentParts[]> {
  if (env !== undefined) return [await readEnvironment(centre, { app, env })];
  return environmentsOf(declaredApplicationOf((await centre.knowledge()).known, app));
}

/** The environment's own prefix, and the parts of all its prefixes that the user may read. */
export async function readVisibleParts(
  centre: Centre,
  name: EnvironmentName,
): Promise<{ readonly own: string; readonly ranges: RangeSet; readonly mayHideKeys: boolean }> {
  const { own, layers } = await readEnvironment(centre, name);
  const { permissions } = await centre.identify();
  const ranges = unionOf(layers.flatMap((prefix) => grantedParts({ prefix }, permissions)));
  if (ranges.length === 0)
    throw new OperationError("your roles do not let you read any of these keys");
  return {
    own,
    ranges,
    mayHideKeys: layers.some((prefix) => mayHideKeys({ prefix }, permissions)),
  };
}
