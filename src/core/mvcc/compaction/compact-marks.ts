// Reads and writes the compaction revisions in bucket `meta` (storage/mvcc/store.go).
import { bytesFromLatin1 } from "../../../base/index.ts";
import type { Backend, BackendReader } from "../backend.ts";
import { neverCompacted } from "../key.ts";
import { isRevisionKey, mainOfKey, revisionKey } from "../record/revision-key.ts";

const scheduledKey = bytesFromLatin1("scheduledCompactRev");
const finishedKey = bytesFromLatin1("finishedCompactRev");

/** Returns the revision of the last accepted compaction, or -1. */
export const scheduledCompaction = (backend: BackendReader): number => read(backend, scheduledKey);

/** Returns the revision of the last finished compaction, or -1. */
export const finishedCompaction = (backend: BackendReader): number => read(backend, finishedKey);

export function setScheduledCompaction(backend: Backend, revision: number): void {
  backend.put("meta", scheduledKey, revisionKey(revision, 0));
}

export function setFinishedCompaction(backend: Backend, revision: number): void {
  backend.put("meta", finishedKey, revisionKey(revision, 0));
}

function read(backend: BackendReader, name: Uint8Array): number {
  const value = backend.get("meta", name);
  return value !== undefined && isRevisionKey(value) ? mainOfKey(value) : neverCompacted;
}
