// settings: the rules for settings, without any I/O. Import, render, run and the console all
// ask this module, so that they cannot disagree about what a program will get.
export { combineLayers, type Removal } from "./combine.ts";
export {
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
export { orderedByReferences, referencesIn } from "./references.ts";
export { type Tree, treeOf } from "./tree.ts";
export { isList, isTypedValue, jsonTokens, whyText } from "./value-types.ts";
