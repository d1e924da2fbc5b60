// One `.snap` file: a raft snapshot under its checksum (etcdserver/api/snap/snapshotter.go).
import { crc32c } from "../../base/index.ts";
import {
  decodeSnapshot,
  decodeSnapSnapshot,
  encodeSnapshot,
  encodeSnapSnapshot,
  MalformedError,
  type Snapshot,
} from "../../core/proto/index.ts";
import type { Disk } from "../host/index.ts";

const hex16 = (value: number): string => value.toString(16).padStart(16, "0");

export const snapFileName = (term: number, index: number): string =>
  `${hex16(term)}-${hex16(index)}.snap`;

export const databaseFileName = (index: number): string => `${hex16(index)}.snap.db`;

/** Undefined when the name is not one of a received database. */
export function databaseFileIndex(name: string): number | undefined {
  const found = /^([0-9a-f]{1,16})\.snap\.db$/i.exec(name);
  return found === null ? undefined : Number.parseInt(found[1]!, 16);
}

export function encodeSnapFile(snapshot: Snapshot): Uint8Array {
  const data = encodeSnapshot(snapshot);
  return encodeSnapSnapshot({ crc: crc32c(0, data), data });
}

/** Reads the file of a snapshot. Returns undefined if it is missing or damaged. Throws DiskError. */
export function readSnapFile(
  disk: Disk,
  directory: string,
  { term, index }: { readonly term: number; readonly index: number },
): Snapshot | undefined {
  const path = `${directory}/${snapFileName(term, index)}`;
  const size = disk.stat(path)?.size ?? 0;
  if (size === 0) return undefined;
  const bytes = new Uint8Array(size);
  const file = disk.open(path, { readOnly: true });
  try {
    file.readInto(bytes, 0, size, 0);
    const { crc, data } = decodeSnapSnapshot(bytes);
    return crc === crc32c(0, data) ? decodeSnapshot(data) : undefined;
  } catch (error) {
    if (error instanceof MalformedError) return undefined;
    throw error;
  } finally {
    file.close();
  }
}
