// A key with its value in an exported file: as text where it is text, else in base64, so that every byte
// comes back.
import { shownJson } from "../../base/index.ts";
import { OperationError } from "../connection/index.ts";
import { textOf } from "../values/index.ts";

export interface ExportedPair {
  readonly key: string;
  readonly value: string;
  /** The fields that are base64 because they are not text. */
  readonly base64?: readonly ("key" | "value")[];
}

export interface ImportedPair {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

export function exportedPair(keyBytes: Uint8Array, valueBytes: Uint8Array): ExportedPair {
  const [key, value] = [textOf(keyBytes), textOf(valueBytes)];
  const base64 = [
    ...(key === undefined ? (["key"] as const) : []),
    ...(value === undefined ? (["value"] as const) : []),
  ];
  return {
    key: key ?? Buffer.from(keyBytes).toString("base64"),
    value: value ?? Buffer.from(valueBytes).toString("base64"),
    ...(base64.length > 0 && { base64 }),
  };
}

const nameOf = (name: unknown): string => String(name).trim().toLowerCase();

/** Validates a pair or throws. `place` is its position in the file. */
export function importedPair(pair: unknown, place: string): ImportedPair {
  const fields = new Map(
    Object.entries(pair ?? {}).map(([name, field]) => [nameOf(name), field as unknown]),
  );
  const refuse = (why: string): never => {
    throw new OperationError(`${place}: ${why}`);
  };
  const [key, value] = [fields.get("key"), fields.get("value")];
  if (typeof key !== "string" || key === "") return refuse("the key is missing or not a string");
  if (typeof value !== "string") return refuse(`the value of ${shownJson(key)} is not a string`);
  const encoded = [fields.get("base64") ?? []].flat().map(nameOf);
  if (encoded.some((name) => name !== "key" && name !== "value")) {
    return refuse('base64 names "key", "value" or both in a list');
  }
  const read = (text: string, name: "key" | "value"): Uint8Array => {
    if (/\p{Cs}/u.test(text)) return refuse(`the ${name} has half a surrogate pair`);
    if (!encoded.includes(name)) return Buffer.from(text);
    const bytes = Buffer.from(text, "base64");
    const isWhole = bytes.toString("base64").replaceAll("=", "") === text.replaceAll(/[\s=]/g, "");
    return isWhole ? bytes : refuse(`the ${name} is not base64`);
  };
  return { key: read(key, "key"), value: read(value, "value") };
}
