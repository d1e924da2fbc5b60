// The stored settings and schemas that a change reaches, read once. Everything that is worked out from a
// snapshot is synchronous.
import { assert, hasPrefix, latin1FromBytes } from "../../base/index.ts";
import type { Etcd } from "../../client/index.ts";
import { applicationsPrefix, type Environment, schemaKeyOf } from "../../settings/index.ts";
import { type KeyChange, type Transition, transitionOf } from "./changed-environments.ts";
import { environmentSchemaKeyOf, layerPrefixesOf } from "./environment-keys.ts";
import type { KnownApplications } from "./list.ts";
import { markRuleOf } from "./marks.ts";
import { keyNameIn } from "./naming.ts";
import { type PrefixContent, PrefixReader } from "./prefixes.ts";
import { rangeOf } from "../ranges/index.ts";
import type { ReadAtOptions, ReadOptions } from "./read-options.ts";
import { type Place, placesIn, readersOf } from "./readers.ts";
import { RelatedNames } from "./related-names.ts";
import { SchemaReader, type StoredSchema } from "./schema/read.ts";

/** The schema that applies to an environment: its own, or else its application's. */
export interface EnvironmentSchema {
  readonly key: string;
  readonly stored: StoredSchema;
}

export interface SettingsSnapshot {
  readonly known: KnownApplications;
  /** The reached environments. */
  readonly places: readonly Place[];
  /** The prefixes of the reached environments, at one revision. */
  readonly contents: ReadonlyMap<string, PrefixContent>;
  /** For each reached environment. `after` includes the schemas that the change publishes. */
  readonly schemas: ReadonlyMap<Environment, Record<"before" | "after", EnvironmentSchema>>;
}

export function contentOf({ contents }: SettingsSnapshot, prefix: string): PrefixContent {
  const content = contents.get(prefix);
  assert(content !== undefined, "the snapshot has every prefix that the change reaches");
  return content;
}

/** Returns the keys that may concern these names. */
const layersOf = (
  snapshot: SettingsSnapshot,
  environment: Environment,
  names: RelatedNames,
): PrefixContent[] =>
  layerPrefixesOf(environment).map((prefix) => names.select(contentOf(snapshot, prefix)));

/** Returns the names to which these keys are related in the environment. */
export function namesRelatedTo(
  { application, environment }: Place,
  keys: readonly { readonly key: Uint8Array }[],
): RelatedNames {
  const names = layerPrefixesOf(environment)
    .map((prefix) => Buffer.from(prefix))
    .flatMap((prefix) =>
      keys
        .filter(({ key }) => hasPrefix(key, prefix))
        .map(({ key }) => key.subarray(prefix.length)),
    );
  return RelatedNames.of(application.definition, names);
}

/** Has only the related settings. It is exact for those, and costs little however many others there are. */
export const relatedTransitionOf = (
  snapshot: SettingsSnapshot,
  changed: Place & { readonly changes: readonly KeyChange[] },
  names = namesRelatedTo(changed, changed.changes),
): Transition =>
  transitionOf(
    changed.application.definition,
    changed.environment,
    layersOf(snapshot, changed.environment, names),
    changed.changes,
  );

export const wholeTransitionOf = (
  snapshot: SettingsSnapshot,
  { application, environment, changes }: Place & { readonly changes: readonly KeyChange[] },
): Transition =>
  transitionOf(
    application.definition,
    environment,
    layerPrefixesOf(environment).map((prefix) => contentOf(snapshot, prefix)),
    changes,
  );

export interface Extent {
  /** The keys that may change. */
  readonly keys: readonly Uint8Array[];
  /** Any key below these may change too. */
  readonly prefixes?: readonly string[];
  /** The changes that may publish a schema. */
  readonly published: readonly KeyChange[];
}

/** A change of a setting that differs on purpose is compared with the other environments. */
function mayChangeMarked({ application, environment }: Place, extent: Extent): boolean {
  const { definition } = application;
  if (definition.differ.length === 0) return false;
  if (extent.prefixes !== undefined) return true;
  const marks = RelatedNames.of(
    definition,
    definition.differ.map((mark) => Buffer.from(mark)),
  );
  const isMarked = markRuleOf(definition);
  return layerPrefixesOf(environment).some((prefix) =>
    extent.keys.some((key) => {
      const keyName = keyNameIn(prefix, key);
      return keyName !== undefined && (marks.has(Buffer.from(keyName)) || isMarked(keyName));
    }),
  );
}

function reachedPlaces({ applications }: KnownApplications, extent: Extent): Place[] {
  const reached = new Set<Environment>();
  const reach = (places: readonly Place[]): void => {
    for (const { environment } of places) reached.add(environment);
  };
  for (const key of extent.keys) reach(readersOf(applications, key));
  for (const prefix of extent.prefixes ?? []) reach(placesIn(applications, rangeOf({ prefix })));
  // A value may move to the secrets, which another environment may read too.
  for (const prefix of new Set([...reached].flatMap(({ secrets }) => secrets ?? [])))
    reach(placesIn(applications, rangeOf({ prefix })));
  const published = new Set(
    extent.published
      .map(({ key }) => Buffer.from(key).toString())
      .filter((key) => key.startsWith(applicationsPrefix)),
  );
  const places: Place[] = [];
  for (const application of applications)
    for (const environment of application.definition.environments) {
      const hasNewSchema =
        published.size > 0 &&
        (published.has(schemaKeyOf(application.name)) ||
          published.has(environmentSchemaKeyOf(application.name, environment.name)));
      if (hasNewSchema || reached.has(environment)) places.push({ application, environment });
    }
  return places;
}

export async function readSettingsSnapshot(
  etcd: Etcd,
  known: KnownApplications,
  extent: Extent,
  { reader, ...options }: ReadOptions & { readonly reader: PrefixReader },
): Promise<SettingsSnapshot> {
  const places = reachedPlaces(known, extent);
  const compared = places
    .filter((place) => mayChangeMarked(place, extent))
    .flatMap(({ application }) => application.definition.environments);
  const environments = [...places.map(({ environment }) => environment), ...compared];
  const prefixes = [...new Set(environments.flatMap(layerPrefixesOf))];
  const read = await reader.read(prefixes);
  const stored = new SchemaReader(etcd, options);
  const publishes = extent.published.some(({ key }) =>
    latin1FromBytes(key).startsWith(applicationsPrefix),
  );
  const written = publishes ? new SchemaReader(etcd, options, extent.published) : stored;
  const schemas = new Map<Environment, Record<"before" | "after", EnvironmentSchema>>();
  for (const { application, environment } of places) {
    const schemaIn = async (source: SchemaReader): Promise<EnvironmentSchema> => ({
      key: source.keyOf(application, environment),
      stored: await source.read(application, environment),
    });
    schemas.set(environment, { before: await schemaIn(stored), after: await schemaIn(written) });
  }
  const contents = new Map(prefixes.map((prefix, at) => [prefix, read[at]!]));
  return { known, places, contents, schemas };
}

/** For changes that are only checked, and need no decision. */
export const readSnapshotOfChanges = (
  etcd: Etcd,
  known: KnownApplications,
  changes: readonly KeyChange[],
  options: ReadAtOptions,
): Promise<SettingsSnapshot> =>
  readSettingsSnapshot(
    etcd,
    known,
    { keys: changes.map(({ key }) => key), published: changes },
    { ...options, reader: new PrefixReader(etcd, options) },
  );
