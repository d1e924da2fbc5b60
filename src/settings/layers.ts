// The stored keys that settings come from. Each source gives one layer.
import { escapeForTerminal, OperationError } from "../base/index.ts";
import { foldMarks, type TypedBytes } from "./type-marks.ts";

export interface Source {
  readonly kind: "prefix" | "key";
  readonly key: string;
  /** An optional source may be empty. */
  readonly isOptional: boolean;
}

export interface StoredKey extends TypedBytes {
  readonly key: Uint8Array;
  /** The key without its prefix. */
  readonly name: Uint8Array;
}

/** The keys of one source. A later layer overrides an earlier one. */
export type Layer = readonly StoredKey[];

/**
 * Distinguishes two reads of the same sources: a put raises the revision, and a deletion lowers the
 * count.
 */
export interface KeysVersion {
  /** The number of keys of each source. */
  readonly keyCounts: readonly number[];
  readonly modRevisionMax: number;
}

/** A source that is not optional has no keys. */
export class NoKeysError extends OperationError {}

export const layerKeysMax = 100_000;
export const layerBytesMax = 64 * 1024 * 1024;
const slash = 0x2f;

/** Returns true if the prefix ends in a letter or digit. "prod" is refused, because it also matches "prod2/". */
export const lacksSeparator = (prefix: string): boolean => /[\p{L}\p{N}]$/u.test(prefix);

/** True if some key can begin with both prefixes. */
export const prefixesOverlap = (one: string, other: string): boolean =>
  one.startsWith(other) || other.startsWith(one);

/** Consul and some editors store a folder as an empty key whose name ends in a slash. */
export const isFolder = ({ key, value }: Omit<StoredKey, "name">): boolean =>
  value.length === 0 && key.at(-1) === slash;

/** Returns the keys that are settings, each with the type that its mark names. */
export const settingKeysOf = <Key extends Omit<StoredKey, "name">>(
  keys: readonly Key[],
): (Key & TypedBytes)[] => foldMarks(keys).filter((key) => !isFolder(key));

const subjectOf = ({ kind, key }: Source): string => `the ${kind} "${escapeForTerminal(key)}"`;

export const tooLargeError = (source: Source): OperationError =>
  new OperationError(`${subjectOf(source)} has more than 100,000 keys or 64 MiB`);

/** @throws OperationError if the keys exceed the limits, and NoKeysError if a required source has none. */
export function layerOf(source: Source, keys: readonly StoredKey[]): Layer {
  const bytes = keys.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
  if (keys.length > layerKeysMax || bytes > layerBytesMax) throw tooLargeError(source);
  const layer = settingKeysOf(keys);
  if (layer.length > 0 || source.isOptional) return layer;
  throw new NoKeysError(
    `${subjectOf(source)} ${source.kind === "key" ? "does not exist" : "is empty"}`,
  );
}
