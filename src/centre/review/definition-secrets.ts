// Rule 7 of docs/reference/review.md: a definition must not give an environment secrets that are stored
// already, and no prefix for secrets may overlap another prefix. Roles do not count, because they can be
// granted afterwards.
import type { Etcd } from "../../client/index.ts";
import { type Definition, type Environment, prefixesOverlap } from "../../settings/index.ts";
import {
  asDenied,
  type DefinitionVersions,
  type KnownApplications,
  layerPrefixesOf,
  type ReadAtOptions,
  secretsFolder,
} from "../applications/index.ts";

/** Stored keys that an environment would newly read, or would read as settings instead of as secrets. */
export interface GainedSecrets {
  readonly environment: string;
  /** They are below this prefix. */
  readonly prefix: string;
  readonly isAsSettings: boolean;
  /** False if the user may not read the prefix, so that it may as well be empty. */
  readonly isKnown: boolean;
}

const secretPrefixesOf = (definition: Definition | undefined): string[] =>
  definition?.environments.flatMap(({ secrets }) => secrets ?? []) ?? [];

/** Returns the parts of the environment's new prefixes that lie in a place for secrets. */
function gainedPrefixesOf(
  before: Environment | undefined,
  after: Environment,
  places: readonly string[],
) {
  return layerPrefixesOf(after).flatMap((prefix) => {
    const isAsSettings = prefix !== after.secrets;
    const earlier = isAsSettings ? before?.prefixes : before && layerPrefixesOf(before);
    const parts = places
      .filter((place) => prefixesOverlap(place, prefix))
      .map((place) => (place.length > prefix.length ? place : prefix))
      .filter((part) => earlier?.some((each) => part.startsWith(each)) !== true);
    return [...new Set(parts)].map((part) => ({
      environment: after.name,
      prefix: part,
      isAsSettings,
    }));
  });
}

export async function readGainedSecrets(
  etcd: Etcd,
  { applications }: KnownApplications,
  { before, after }: DefinitionVersions,
  { at, signal }: ReadAtOptions,
): Promise<GainedSecrets[]> {
  const definitions = [before, after, ...applications.map(({ definition }) => definition)];
  const places = [...new Set([secretsFolder, ...definitions.flatMap(secretPrefixesOf)])];
  const gained: GainedSecrets[] = [];
  for (const environment of after?.environments ?? []) {
    const earlier = before?.environments.find(({ name }) => name === environment.name);
    const parts = gainedPrefixesOf(earlier, environment, places);
    for (const part of parts) {
      // The widest part stands for those inside it.
      if (parts.some(({ prefix }) => prefix !== part.prefix && part.prefix.startsWith(prefix)))
        continue;
      const count = await etcd
        .count({ prefix: part.prefix }, { revision: at, signal })
        .catch(asDenied);
      if (count !== 0) gained.push({ ...part, isKnown: count !== "denied" });
    }
  }
  return gained;
}

/** Two environments that would read the same secrets, even if none is stored yet. */
export function sharingsOf(definition: Definition | undefined): string[] {
  const environments = definition?.environments ?? [];
  return environments.flatMap(({ name, secrets }) =>
    environments
      .filter(
        (other) =>
          name < other.name && secrets && other.secrets && prefixesOverlap(secrets, other.secrets),
      )
      .map((other) => `${name} and ${other.name} would share a prefix for secrets`),
  );
}
