// settings: the rules for settings, and the formats of delivery reports and change requests, without any
// I/O. The client, import, render, run and the console all ask this module, so that they cannot disagree
// about what a program will get. It is part of the client's bundle, so its only library is valibot.
export {
  applicationsPrefix,
  definitionKeyOf,
  type EnvironmentName,
  schemaKeyOf,
  whyInvalidName,
} from "./application-keys.ts";
export {
  canariesPrefix,
  canariesPrefixOf,
  canaryKeyOf,
  type CanaryPointer,
  type CanaryStatus,
  canaryStatusOf,
  isPicked,
  nameOfCanary,
  slotOf,
  encodePointer,
  parsePointer,
  type KeyChanges,
  type Patch,
  patchedKeys,
  whyNotGroup,
} from "./canary.ts";
export {
  type CanaryFailure,
  canaryFailuresIn,
  canaryFailuresMax,
  digestOfChanges,
  encodeCanaryFailure,
  parseCanaryFailure,
  type StoredCanaryFailure,
} from "./canary-failure.ts";
export { isHiddenByPatch, type Reach, reachOfPatch, readsPatch } from "./canary-reach.ts";
export { combineLayers, type Removal } from "./combine.ts";
export {
  type Definition,
  encodeDefinition,
  type Environment,
  parseDefinition,
  prefixesOf,
  renderFormats,
  sourcesOf,
} from "./definition.ts";
export { checkedTreeOf, isPlaceholder, jsonText, type NestedOptions, tokensOf } from "./json.ts";
export {
  isFolder,
  type KeysVersion,
  lacksSeparator,
  type Layer,
  layerBytesMax,
  layerKeysMax,
  layerOf,
  NoKeysError,
  prefixesOverlap,
  settingKeysOf,
  type Source,
  type StoredKey,
  tooLargeError,
} from "./layers.ts";
export { memoized } from "./memoized.ts";
export {
  indexesOf,
  conditionKindOf,
  configImportNotes,
  type Entry,
  type NameOf,
  pathOf,
  propertyOf,
  quotedKey,
  quotedKeys,
  variableNameOf,
} from "./names.ts";
export { entriesAdmitting, hashOfAllowed } from "./reach.ts";
export { otherReadingOf, withLongNumbersQuoted } from "./readings.ts";
export { orderedByReferences, referencesIn } from "./references.ts";
export {
  aliveKeysIn,
  aliveTtlSeconds,
  endedProcessesMax,
  hasTried,
  holdsCanary,
  type Process,
  placeOf,
  processesOf,
  replacedAmong,
  statusesIn,
  surplusAmong,
  type UnknownProcess,
} from "./processes.ts";
export {
  type CanaryReport,
  type DeliveryState,
  encodeStatus,
  hashOfKey,
  hasTakenCanary,
  type Identity,
  isReportKey,
  nameOfHost,
  type Reading,
  reportedSourcesOf,
  reportsPrefix,
  type RolloutReport,
  type RolloutStep,
  type StaleCode,
  staleCodes,
  type Status,
  statusesPrefixOf,
  whyCannotReport,
} from "./status.ts";
export { isEnvironmentSchemaKey, whyInvalid, whyOutside } from "./request-check.ts";
export {
  commonTarget,
  decisionKeyOf,
  decisionsPrefix,
  newId,
  ownPrefix,
  requestKeyOf,
  requestsPrefix,
  targetOf,
} from "./request-ids.ts";
export {
  type CanaryEnding,
  canaryEndings,
  type ChangeRequest,
  type Decision,
  encodeDecision,
  encodeRequest,
  type Invalid,
  keysMax,
  parseDecision,
  parseRecord,
  parseRequest,
  type RequestSource,
  type Statement,
  textLengthMax,
} from "./request.ts";
export {
  hasVariables,
  nameInFormat,
  type Naming,
  refuse,
  type Setting,
  type Settings,
  settingsOf,
  typedTextOf,
  valueText,
} from "./settings.ts";
export { type Fields, isObject, jsonOf, parseObject, withoutByteOrderMark } from "./stored-json.ts";
export { type Tree, treeOf } from "./tree.ts";
export {
  foldMarks,
  isMark,
  isSameValue,
  markChangesOf,
  settingKeyOf,
  markedTypeOf,
  markOf,
  marksIn,
  marksPrefixOf,
  storedTypeOf,
  type TypedBytes,
  type TypedWrite,
} from "./type-marks.ts";
export {
  type AllowedTypes,
  jsonValueOf,
  possibleTypesOf,
  readAs,
  type TypedText,
  typeForSchema,
  typeNames,
  typeOf,
  type ValueType,
  valueTypes,
} from "./typed-values.ts";
export { isList, isTextByAccident, whyText } from "./value-types.ts";
export { checkWholeMaps, fitsInKey, isWholeMap, wholeMapError } from "./whole-maps.ts";
export { surplusItems } from "./surplus-items.ts";
export { type CachedKey, cacheVersion, parseCache } from "./cache-file.ts";
export {
  type Attempt,
  attemptKeyOf,
  attemptsIn,
  encodeAttempt,
  parseAttempt,
  turnsIn,
} from "./attempt.ts";
