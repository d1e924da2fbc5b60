// operations/settings: the rules for settings, without any I/O. Import, render, run and the console all
// ask this module, so that they cannot disagree about what a program will get.
export { isCompactList, isList, isTypedValue, jsonTokens, whyText } from "./value-types.ts";
