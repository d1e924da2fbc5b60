// Where the keys of one environment are filed. Roles are granted on these prefixes, so they are a released format.
import { applicationsPrefix, type Environment } from "../../settings/index.ts";

/** The prefix to which an environment's settings are written. It is also the target of its requests. */
export const ownPrefixOf = ({ prefixes }: Environment): string => prefixes.at(-1)!;

/** It is outside the applications' folders, so that a grant on such a folder shows no secret. */
export const secretsFolder = "secrets/";

/** The usual prefix for an environment's secrets. A definition may name another. */
export const secretsPrefixOf = (application: string, environment: string): string =>
  `${secretsFolder}${application}/${environment}/`;

export const isOfSecrets = ({
  environment,
  prefix,
}: {
  readonly environment: Environment;
  readonly prefix: string;
}): boolean => prefix === environment.secrets;

/** All prefixes that a machine reads, in order, with that of the secrets. */
export const layerPrefixesOf = ({ prefixes, secrets }: Environment): readonly string[] =>
  secrets === undefined ? prefixes : [...prefixes, secrets];

/** No key of another environment, and none of the application as a whole, begins with this. */
export const schemaPrefixOf = (application: string, environment: string): string =>
  `${applicationsPrefix}${application}/environments/${environment}/`;

export const environmentSchemaKeyOf = (application: string, environment: string): string =>
  `${schemaPrefixOf(application, environment)}schema`;

/** The names of the environment's secrets. Earlier releases ignore this key. */
export const secretListKeyOf = (application: string, environment: string): string =>
  `${schemaPrefixOf(application, environment)}secrets`;
