// centre/applications: a team's applications, their environments and their schemas, stored as ordinary
// keys on any etcd. Both keys are untrusted input. This module only
// reads, under the user's own login, and reports what the user may not read as unknown. Its messages never
// contain a stored value.
export { contentAfter, type KeyChange } from "./changed-environments.ts";
export { type Check, checkChanges } from "./check/changes.ts";
export { type RunTasks, withinTime } from "./check/time-limit.ts";
export type { Verdict } from "./check/verdict.ts";
export {
  applicationsPrefix,
  type Definition,
  definitionKeyOf,
  type Environment,
  type Invalid,
  parseDefinition,
  schemaKeyOf,
} from "../../settings/index.ts";
export {
  type DefinitionEffect,
  type DefinitionVersions,
  readDefinitionEffects,
} from "./definition-effects.ts";
export {
  type Cell,
  type EffectiveSetting,
  type EffectiveSettings,
  readEffective,
} from "./effective.ts";
export { type AlteredSetting, type EnvironmentEffect, effectsOf, refusalAfter } from "./effects.ts";
export {
  environmentSchemaKeyOf,
  isOfSecrets,
  layerPrefixesOf,
  ownPrefixOf,
  schemaPrefixOf,
  secretListKeyOf,
  secretsFolder,
  secretsPrefixOf,
} from "./environment-keys.ts";
export {
  type Application,
  applicationOf,
  type InvalidApplication,
  type KnownApplications,
  readApplication,
  readApplications,
  readApplicationsVersion,
  readDefinitionsAt,
} from "./list.ts";
export { markRuleOf } from "./marks.ts";
export { checkApplicationsKnown, declaredApplicationOf } from "./named.ts";
export { isWholeFile, keyNameIn, lettersOf, settingNameOf, stemNameOf, stemOf } from "./naming.ts";
export { type PrefixContent, type PrefixKey, PrefixReader } from "./prefixes.ts";
export { asDenied, type ReadAtOptions, type ReadOptions } from "./read-options.ts";
export {
  applicationsAmong,
  differsOnPurpose,
  type Place,
  placesIn,
  placesOf,
  type Reader,
  readersOf,
} from "./readers.ts";
export { helpOf, isDeclaredPlain, type SettingHelp } from "./schema/help.ts";
export { type MissingSetting, missingSettings } from "./schema/missing.ts";
export { parseSchema, type Schema } from "./schema/parse.ts";
export { readSchema, SchemaReader, type StoredSchema } from "./schema/read.ts";
export { hasLostMark, type WriteOnlyRule, writeOnlyRuleOf } from "./schema/write-only.ts";
export { type ListedNames, readTable, type Row, rowsOf, type SettingsTable } from "./table.ts";
export { allowedTypesIn, readAllowedTypes, retypedNotes, withSchemaTypes } from "./typing.ts";
export { hasRelatedNames, RelatedNames } from "./related-names.ts";
export {
  contentOf,
  type EnvironmentSchema,
  namesRelatedTo,
  type Extent,
  readSettingsSnapshot,
  readSnapshotOfChanges,
  relatedTransitionOf,
  type SettingsSnapshot,
  wholeTransitionOf,
} from "./snapshot.ts";
