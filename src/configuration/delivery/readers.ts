// Finds the renderers that read some keys, from their reports, their records and the history. It does no I/O.
import { compareBytes, encodeUtf8, groupBy } from "../../base/index.ts";
import { hashOfKey, type Report } from "../../settings/index.ts";
import { keysBelow } from "./keys-below.ts";
import type { RecordEntry, ReportEntry, ReportSet } from "./report-set.ts";

export interface Reader extends ReportEntry {
  readonly report: Report;
  readonly hasEnded: boolean;
  readonly record?: RecordEntry | undefined;
}

/**
 * Leaves out the old entries of renderers that were restarted. All entries are for the same file.
 *
 * A new renderer accounts for one that has exited, if that one wrote nothing after the new one
 * started. It accounts for only one, so if two clones exit and one returns, the other still shows
 * as gone.
 */
function withoutRestarted(entries: readonly Reader[]): Reader[] {
  const starts = entries.map(({ createRevision }) => createRevision).toSorted((a, b) => a - b);
  let unused = 0;
  return entries
    .toSorted((a, b) => a.modRevision - b.modRevision)
    .filter(({ hasEnded, modRevision }) => {
      if (!hasEnded) return true;
      while (unused < starts.length && starts[unused]! <= modRevision) unused++;
      return unused++ >= starts.length;
    });
}

/**
 * All renderers of this file have exited without ever delivering it, as after a mistyped path. A
 * record cannot prove that, because it has only the last report.
 */
const wasNeverDelivered = (entries: readonly Reader[]): boolean =>
  entries.every(
    ({ hasEnded, report, record }) => hasEnded && report.revision === 0 && record === undefined,
  );

export const machineIdOf = ({ report }: { report: Report }): string =>
  JSON.stringify([report.name, report.host]);

export const fileIdOf = ({ report }: { report: Report }): string =>
  JSON.stringify([report.name, report.host, report.file]);

export const exists = ({ modRevision, dismissedAt }: RecordEntry): boolean =>
  modRevision > dismissedAt;

/** Adds the renderers of which only a record is left, and leaves out those that were dismissed. */
function withRecords(entries: readonly Reader[], records: readonly RecordEntry[]): Reader[] {
  const byFile = new Map(records.map((record) => [fileIdOf(record), record]));
  const orphans = new Set(records.filter(exists));
  const result: Reader[] = [];
  for (const entry of entries) {
    const record = byFile.get(fileIdOf(entry));
    if (record === undefined) {
      result.push(entry);
      continue;
    }
    // A record is written together with its report, so it adds nothing to that report or a later one.
    if (entry.modRevision >= record.modRevision) orphans.delete(record);
    if (entry.hasEnded && entry.modRevision < record.dismissedAt) continue;
    result.push({ ...entry, record: exists(record) ? record : undefined });
  }
  for (const record of orphans) {
    const createRevision = record.modRevision;
    result.push({ ...record, record, createRevision, hasEnded: true, hadNoEffect: false });
  }
  return result;
}

/** Returns a function that tells whether a renderer reads any of the keys. */
function readerTest(keys: readonly Uint8Array[]): (report: Report) => boolean {
  const sorted = keys.toSorted(compareBytes);
  let hashes: ReadonlySet<string> | undefined;
  const hasKeyBelow = (prefix: string): boolean =>
    keysBelow(sorted, encodeUtf8(prefix)).next().done !== true;
  const hasHash = (hash: string): boolean => (hashes ??= new Set(keys.map(hashOfKey))).has(hash);
  return ({ prefixes, keyHashes }) => prefixes.some(hasKeyBelow) || keyHashes.some(hasHash);
}

export interface Readers {
  /** Every process that has left a report, including those that were restarted or dismissed. */
  readonly all: readonly Reader[];
  /** The renderers that are running, and those that have exited and not returned. */
  readonly current: readonly Reader[];
}

export function readersOf(
  keys: readonly Uint8Array[] | "any",
  { live, ended, records }: Pick<ReportSet, "live" | "ended" | "records">,
): Readers {
  const valid = (entries: readonly ReportEntry[], { isDeleted }: { isDeleted: boolean }) =>
    entries.flatMap(({ report, ...entry }): Reader[] =>
      report === undefined ? [] : [{ ...entry, report, hasEnded: isDeleted || report.stopped }],
    );
  const readsKeys = keys === "any" ? (): boolean => true : readerTest(keys);
  // A renderer for other keys, as after a mistyped prefix, replaces the old one only once it has delivered.
  const reports = [
    ...valid(live, { isDeleted: false }),
    ...valid(ended, { isDeleted: true }),
  ].filter(({ report }) => report.revision > 0 || report.stopped || readsKeys(report));
  const all = withRecords(
    reports,
    records.filter(({ isOverflow }) => !isOverflow),
  );
  const running = new Set(
    all.filter(({ hasEnded, report }) => !hasEnded && readsKeys(report)).map(machineIdOf),
  );
  // A restart may change the prefixes, so restarts are matched before the prefixes are looked at.
  const current = [...groupBy(all, fileIdOf).values()]
    .filter((entries) => !(wasNeverDelivered(entries) && running.has(machineIdOf(entries[0]!))))
    .flatMap(withoutRestarted)
    .filter(({ report }) => readsKeys(report));
  return { all: reports.filter(({ report }) => readsKeys(report)), current };
}
