// Reads a log: completely for a starting member, only its snapshots, or only to verify it.
import { equalBytes, type Id64 } from "../../base/index.ts";
import {
  decodeMetadata,
  type Entry,
  type HardState,
  type WalSnapshot,
} from "../../core/proto/index.ts";
import {
  type Disk,
  DiskError,
  type DiskFile,
  isDiskError,
  type Log,
  silentLog,
} from "../host/index.ts";
import { emptyHardState, RecordType } from "./record.ts";
import { RecordDecoder } from "./record-decoder.ts";
import { listSegments, type SegmentName, segmentsFrom } from "./segment-name.ts";
import { readSyncedMark } from "./synced-mark.ts";
import { isWalError, WalError, walErrors } from "./wal-error.ts";
import { readEntry, readHardState, readSnapshot, strictly } from "./payload.ts";

/** The most segments searched from the end for a snapshot. It is seldom further back. */
const skimmedSegmentsMax = 4;

/** The snapshot a reader starts from; (0, 0) for the whole log. */
export interface WalStart {
  readonly index: number;
  readonly term: number;
  /** Committed entries up to this index are not needed. They are dropped if the entries take much memory. */
  readonly appliedIndex?: number;
}

/** Entries are kept up to this size, so that a follower that is a little behind needs no snapshot. */
const keptBytesMax = 32 * 1024 * 1024;

/** What a log holds after its start. */
export interface WalContent {
  /** The metadata at the head of each segment; undefined if no such record was read. */
  readonly metadata: Uint8Array | undefined;
  /** The last one saved; entries beyond its commit may still be overwritten. */
  readonly hardState: HardState;
  /**
   * Consecutive entries after `base`, without those that a later term overwrote. Their data may be kept,
   * because it views 1 MiB buffers that are never reused.
   */
  readonly entries: Entry[];
  /** The entry before the first of `entries`: the start, or the last one that was dropped. */
  readonly base: WalStart;
  /** Index of the last entry record, also of one at or before the start. */
  readonly lastIndex: number;
  /** Whether a record of the starting snapshot was there. */
  readonly snapshotFound: boolean;
}

export interface WalLocation {
  readonly disk: Disk;
  readonly directory: string;
  readonly log?: Log;
  /**
   * Ignores the synced mark, like Go's etcd, which cannot tell a torn write from lost synced
   * records.
   */
  readonly ignoresMark?: boolean;
}

/**
 * Reads every record of `decoder` by etcd's rules, and rethrows its errors. With `lenient`, a torn
 * end is treated as the end of the log.
 */
export function readRecords(decoder: RecordDecoder, start: WalStart, lenient: boolean): WalContent {
  let metadata: Uint8Array | undefined;
  let hardState = emptyHardState;
  let lastIndex = 0;
  let snapshotFound = false;
  let base = start;
  let keptBytes = 0;
  const entries: Entry[] = [];
  while (nextOrEnd(decoder, lenient)) {
    switch (decoder.type) {
      case RecordType.entry: {
        const entry = readEntry(decoder);
        lastIndex = entry.index;
        keepEntry(entries, entry, base);
        if (entry.index > base.index) keptBytes += entry.data.length;
        break;
      }
      case RecordType.hardState:
        hardState = readHardState(decoder);
        if (keptBytes <= keptBytesMax) break;
        for (const { index, term, data } of takeApplied(entries, hardState, start.appliedIndex)) {
          base = { index, term };
          keptBytes -= data.length;
        }
        break;
      case RecordType.metadata:
        metadata = sameMetadata(metadata, decoder.payload());
        break;
      case RecordType.crc:
        decoder.acceptCrc();
        break;
      case RecordType.snapshot:
        if (isStart(decoder, start)) snapshotFound = true;
        break;
      default:
        throw walErrors.unexpectedBlock(decoder.type);
    }
  }
  return { metadata, hardState, entries, base, lastIndex, snapshotFound };
}

/** Removes and returns the entries that are both applied and committed. */
function takeApplied(entries: Entry[], { commit }: HardState, appliedIndex = 0): Entry[] {
  const first = entries[0]?.index ?? Infinity;
  return entries.splice(0, Math.max(0, Math.min(appliedIndex, commit) - first + 1));
}

function nextOrEnd(decoder: RecordDecoder, lenient: boolean): boolean {
  try {
    return decoder.next();
  } catch (error) {
    if (lenient && isWalError(error, "unexpectedEof")) return false;
    throw error;
  }
}

/** An entry replaces the one at its index and discards all later ones. */
function keepEntry(entries: Entry[], entry: Entry, start: WalStart): void {
  if (entry.index <= start.index) return;
  const at = entry.index - start.index - 1;
  if (at === entries.length) {
    entries.push(entry);
    return;
  }
  if (at > entries.length) {
    throw new WalError(
      "sliceOutOfRange",
      `wal: slice bounds out of range, snapshot[Index: ${start.index}, Term: ${start.term}], ` +
        `current entry[Index: ${entry.index}, Term: ${entry.term}], len(ents): ${entries.length}`,
    );
  }
  entries.length = at;
  entries.push(entry);
}

function sameMetadata(known: Uint8Array | undefined, read: Uint8Array): Uint8Array {
  if (known !== undefined && !equalBytes(known, read)) throw walErrors.metadataConflict();
  return known ?? read;
}

function isStart(decoder: RecordDecoder, start: WalStart): boolean {
  const snapshot = readSnapshot(decoder);
  if (snapshot.index !== start.index) return false;
  if (snapshot.term !== start.term) throw walErrors.snapshotMismatch();
  return true;
}

/** Opens the files, lets `read` look at them and closes them again. */
function reading<Result>(
  { disk, directory, ignoresMark = false }: WalLocation,
  segments: readonly SegmentName[],
  read: (decoder: RecordDecoder) => Result,
  skims = false,
): Result {
  const files: DiskFile[] = [];
  try {
    for (const { name } of segments) {
      files.push(disk.open(`${directory}/${name}`, { readOnly: true }));
    }
    const mark = ignoresMark ? undefined : readSyncedMark(disk, directory);
    return read(new RecordDecoder(files, mark, skims));
  } finally {
    for (const file of files) file.close();
  }
}

export interface WalIdentity {
  readonly id: Id64;
  readonly clusterId: Id64;
}

/** The member that a log belongs to. Undefined if there is no log, or its head cannot be read. */
export function readIdentity(location: WalLocation): WalIdentity | undefined {
  try {
    const segments = listSegments(location.disk, location.directory, silentLog);
    return reading(location, segments.slice(-1), (decoder) => {
      while (decoder.next() && decoder.type === RecordType.crc) decoder.acceptCrc();
      if (decoder.type !== RecordType.metadata) return undefined;
      const { nodeID, clusterID } = strictly("metadata", decoder, decodeMetadata);
      return { id: nodeID, clusterId: clusterID };
    });
  } catch (error) {
    if (error instanceof WalError || error instanceof DiskError) return undefined;
    throw error;
  }
}

/** Reads a log without locking or changing it; a torn end is skipped. */
export function readWal(location: WalLocation, start: WalStart): WalContent {
  const segments = listSegments(location.disk, location.directory, location.log ?? silentLog);
  const chosen = segmentsFrom(segments, start.index);
  return reading(location, chosen, (decoder) => readRecords(decoder, start, true));
}

/**
 * Maps the entries after index `after` with `pick`, and returns the results that are not undefined.
 * Nothing else is kept, so the log may be larger than memory. Throws like `readWal`.
 */
export function pickFromWal<Picked>(
  location: WalLocation,
  after: number,
  pick: (entry: Entry) => Picked | undefined,
): { readonly index: number; readonly picked: Picked }[] {
  const segments = listSegments(location.disk, location.directory, location.log ?? silentLog);
  const found: { index: number; picked: Picked }[] = [];
  reading(location, segmentsFrom(segments, after), (decoder) => {
    while (nextOrEnd(decoder, true)) {
      if (decoder.type === RecordType.crc) decoder.acceptCrc();
      if (decoder.type !== RecordType.entry) continue;
      const entry = readEntry(decoder);
      // An entry replaces the one at its index and discards all later ones.
      while ((found.at(-1)?.index ?? -1) >= entry.index) found.pop();
      const picked = entry.index > after ? pick(entry) : undefined;
      if (picked !== undefined) found.push({ index: entry.index, picked });
    }
  });
  return found;
}

/**
 * Returns the snapshots recorded in the log, oldest first. A snapshot beyond the last commit index
 * is left out, because it did not become durable.
 *
 * If a segment is purged during the scan, the scan starts again, up to three times in all.
 */
export function validSnapshotEntries(location: WalLocation): WalSnapshot[] {
  const log = location.log ?? silentLog;
  for (let attempt = 1; ; attempt++) {
    try {
      return readSnapshots(location, listSegments(location.disk, location.directory, log));
    } catch (error) {
      if (!isDiskError(error, "ENOENT") || attempt === 3) throw error;
      log.warn("retrying WAL snapshot scan after transient file removal", {
        "wal-dir": location.directory,
        attempt,
        "max-attempts": 3,
        error,
      });
    }
  }
}

/**
 * The newest of `validSnapshotEntries`, or undefined. The search starts at the end and skips entries
 * known to be durable, so it misses damage in obsolete records. Opening the log there verifies the
 * rest.
 */
export function newestSnapshotEntry(location: WalLocation): WalSnapshot | undefined {
  try {
    const segments = listSegments(location.disk, location.directory, location.log ?? silentLog);
    for (let last = 1; last <= Math.min(segments.length, skimmedSegmentsMax); last++) {
      const found = readSnapshots(location, segments.slice(-last), true).at(-1);
      if (found !== undefined) return found;
    }
  } catch (error) {
    if (!(error instanceof WalError || isDiskError(error, "ENOENT"))) throw error;
  }
  return validSnapshotEntries(location).at(-1);
}

function readSnapshots(
  location: WalLocation,
  segments: readonly SegmentName[],
  skims = false,
): WalSnapshot[] {
  const snapshots: WalSnapshot[] = [];
  let commit = 0;
  reading(
    location,
    segments,
    (decoder) => {
      while (nextOrEnd(decoder, true)) {
        if (decoder.type === RecordType.crc) decoder.acceptCrc();
        else if (decoder.type === RecordType.snapshot) {
          snapshots.push(readSnapshot(decoder));
        } else if (decoder.type === RecordType.hardState) {
          commit = readHardState(decoder).commit;
        }
      }
    },
    skims,
  );
  return snapshots.filter((snapshot) => snapshot.index <= commit);
}

/**
 * Verifies the checksums, the metadata and the snapshot, and returns the last hard state. Throws
 * WalError, with `snapshotNotFound` if `start` has no record.
 */
export function verifyWal(location: WalLocation, start: WalStart): HardState {
  const segments = listSegments(location.disk, location.directory, location.log ?? silentLog);
  const chosen = segmentsFrom(segments, start.index);
  let metadata: Uint8Array | undefined;
  let hardState = emptyHardState;
  let found = false;
  reading(location, chosen, (decoder) => {
    while (nextOrEnd(decoder, true)) {
      switch (decoder.type) {
        case RecordType.metadata:
          metadata = sameMetadata(metadata, decoder.payload());
          break;
        case RecordType.crc:
          decoder.acceptCrc();
          break;
        case RecordType.snapshot:
          if (isStart(decoder, start)) found = true;
          break;
        case RecordType.hardState:
          hardState = readHardState(decoder);
          break;
        case RecordType.entry:
          break;
        default:
          throw walErrors.unexpectedBlock(decoder.type);
      }
    }
  });
  if (!found) throw walErrors.snapshotNotFound();
  return hardState;
}
