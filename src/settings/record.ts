// The format of a record: the copy of a renderer's last report that outlasts the process.
//
// A record has a lease that practically never expires. Undo, revert, import and promote therefore
// leave it alone, as they do every leased key, and a copy of it without a lease is not valid.
//
// Its outer fields are those of a report without a file and without sources. A reader that knows
// only reports, such as the console of 0.7.0, therefore neither counts it nor calls it invalid.
import {
  decodeReport,
  encodeReport,
  hashOfKey,
  isReport,
  type Renderer,
  type Report,
  reportsPrefix,
  type StoredReport,
} from "./report.ts";

export const recordsPerNameMax = 256;
export const recordTtlSeconds = 100 * 365 * 24 * 60 * 60;

/** A name cannot contain a tilde, so these keys never belong to a longer name. */
export const recordsPrefixOf = (name: string): string => `${reportsPrefix}${name}/~file-`;

/** This key says that a renderer of this name got no record, because of the limit. */
export const overflowKeyOf = (name: string): string => `${reportsPrefix}${name}/~overflow`;

/** A renderer that returns has the same key, and so replaces its record. */
export const recordKeyOf = ({ name, host, file }: Renderer): string =>
  recordsPrefixOf(name) + hashOfKey(JSON.stringify([host, file])).slice(0, 16);

export function encodeRecord(report: Report): string {
  const { file, prefixes, keyHashes } = report;
  const record = { file, prefixes, keyHashes };
  const outer = { ...report, file: "", prefixes: [], keyHashes: [], record };
  return encodeReport(outer);
}

export interface DecodedRecord {
  readonly report: Report;
  readonly isOverflow: boolean;
}

/** Returns undefined if the key is not a valid record. */
export function decodeRecord(stored: StoredReport): DecodedRecord | undefined {
  const key = String(Buffer.from(stored.keyBytes));
  const outer = key.includes("~") ? decodeReport(stored) : undefined;
  if (outer === undefined || !("record" in outer)) return undefined;
  const { file, prefixes, keyHashes } = Object(outer.record) as Record<string, unknown>;
  const report: object = { ...outer, file, prefixes, keyHashes };
  if (!isReport(report)) return undefined;
  const isOverflow = key === overflowKeyOf(report.name);
  return isOverflow || key === recordKeyOf(report) ? { report, isOverflow } : undefined;
}
