// One `.snap` file: a raft snapshot under its checksum (etcdserver/api/snap/snapshotter.go).
import { crc32c } from "../../base/index.ts";
import { encodeSnapshot, encodeSnapSnapshot, type Snapshot } from "../../core/proto/index.ts";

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
