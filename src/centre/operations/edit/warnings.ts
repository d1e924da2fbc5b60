// Warns of typed values that their readers may be unable to use.
import {
  applicationsPrefix,
  definitionKeyOf,
  parseDefinition,
  parseSchema,
  schemaKeyOf,
} from "../../applications/index.ts";
import type { Change } from "../../changes/index.ts";
import { escapeBytes, isJson, textOf } from "../../values/index.ts";

export interface ValueWarning {
  readonly key: Uint8Array;
  readonly kind: "not-json" | "indented" | "unusable" | "white-space";
  readonly text: string;
}

const isOneLine = (value: Uint8Array): boolean => !String(Buffer.from(value)).trim().includes("\n");

/** A program that reads a JSON document may depend on its syntax, and on its being one line. */
export function jsonWarnings({ key, current, wanted }: Change, subject = "yours"): ValueWarning[] {
  if (current === undefined || wanted === undefined || !isJson(current.value)) return [];
  if (!isJson(wanted.value)) {
    const text = `The current value is JSON, but ${subject} is not valid JSON.`;
    return [{ key, kind: "not-json", text }];
  }
  if (!isOneLine(current.value) || isOneLine(wanted.value)) return [];
  const text = `The current value is on one line, and ${subject} is indented.`;
  return [{ key, kind: "indented", text }];
}

/** A definition or a schema can be typed into the editor like any other value. */
function ownKeyWarnings({ key, wanted }: Change): ValueWarning[] {
  const text = escapeBytes(key);
  const name = text.slice(applicationsPrefix.length, text.lastIndexOf("/"));
  if (wanted === undefined || (text !== definitionKeyOf(name) && text !== schemaKeyOf(name)))
    return [];
  const parsed = (text === schemaKeyOf(name) ? parseSchema : parseDefinition)(wanted.value);
  if (!("problem" in parsed)) return [];
  return [
    {
      key,
      kind: "unusable",
      text: `Nothing will be checked for ${name}, because ${parsed.problem}.`,
    },
  ];
}

/** A pasted secret often brings white space along, and its mask cannot show that. A file may end in any way. */
export function hiddenSpaceWarnings(
  { key, wanted }: Change,
  isHidden: (value: Uint8Array) => boolean,
): ValueWarning[] {
  const value = (wanted && textOf(wanted.value)) ?? "";
  if (wanted === undefined || value === value.trim()) return [];
  if (!isOneLine(wanted.value) || !isHidden(wanted.value)) return [];
  const ending = /[\r\n]$/.test(value) ? "a line break" : "white space";
  const fault = value === value.trimEnd() ? "begins with white space" : `ends with ${ending}`;
  const text = `The hidden value ${fault}, which programs get as a part of it.`;
  return [{ key, kind: "white-space", text }];
}

export const valueWarningsOf = (change: Change): ValueWarning[] => [
  ...jsonWarnings(change),
  ...ownKeyWarnings(change),
];
