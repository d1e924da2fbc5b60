// Computes the entry sizes to which Raft's limits apply.
import { type Entry, sizeEntry } from "../messages.ts";

/** Stands for "no limit", for which etcd's raft uses the largest uint64. */
export const noLimit = Number.POSITIVE_INFINITY;

/** The bytes the entries take on the wire, each without its own length prefix. */
export function encodedSize(entries: readonly Entry[]): number {
  let size = 0;
  for (const entry of entries) size += sizeEntry(entry);
  return size;
}

/** The total size of the entries' data. An empty entry counts as zero. */
export function payloadSize(entries: readonly Entry[]): number {
  let size = 0;
  for (const entry of entries) size += entry.data.length;
  return size;
}
