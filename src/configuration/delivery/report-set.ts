// The reports and records that exist now, and the last reports of the renderers that have exited recently.
import { latin1FromBytes } from "../../base/index.ts";
import type { Etcd, Pair } from "../../client/index.ts";
import { listRanges, type RangeSet, storedEvents } from "../history/index.ts";
import {
  type DecodedRecord,
  decodeRecord,
  decodeReport,
  type Report,
  type StoredReport,
} from "../../settings/index.ts";

/** How many reports, and how many records, are kept in memory. Reports of exited renderers are dropped first. */
export const reportsMax = 20_000;

export interface ReportEntry {
  readonly key: Uint8Array;
  /** Undefined if the key is not a valid report. */
  readonly report: Report | undefined;
  readonly createRevision: number;
  readonly modRevision: number;
  /** The revision in which the report was deleted, if that is known. */
  readonly deletedAt?: number;
  /** The renderer has read the change in question, and its file stayed the same. */
  readonly hadNoEffect: boolean;
}

export interface RecordEntry extends DecodedRecord {
  readonly key: Uint8Array;
  readonly modRevision: number;
  /** The revision in which somebody last deleted the record, or 0. It exists if it was written since. */
  readonly dismissedAt: number;
}

type Version = StoredReport & Pick<Pair, "createRevision">;
type ReportEvent =
  | (Version & { readonly type: "put" })
  | {
      readonly type: "delete";
      readonly keyBytes: Uint8Array;
      readonly modRevision: number;
      readonly previous?: Version | undefined;
    };

export class ReportSet {
  /** The revision of the change in question. */
  readonly #revision: number;
  readonly #live = new Map<string, ReportEntry>();
  /** In the order of their deletion. */
  readonly #ended = new Map<string, ReportEntry>();
  readonly #records = new Map<string, RecordEntry>();
  /** The revision of the last stop that was seen. It deletes a record, but is not a dismissal. */
  #stopRevision = 0;
  /** True once a report had to be left out. */
  isTruncated = false;

  constructor(revision: number) {
    this.#revision = revision;
  }

  get live(): ReportEntry[] {
    return [...this.#live.values()];
  }

  get ended(): ReportEntry[] {
    return [...this.#ended.values()];
  }

  get records(): RecordEntry[] {
    return [...this.#records.values()];
  }

  /** The events of one key must come in order. */
  apply(event: ReportEvent): void {
    if (event.type === "put") return this.put(event);
    const id = latin1FromBytes(event.keyBytes);
    if (!this.#live.has(id) && event.previous !== undefined) this.put(event.previous);
    const record = this.#records.get(id);
    if (event.modRevision === this.#stopRevision) this.#records.delete(id);
    else if (record !== undefined)
      this.#records.set(id, { ...record, dismissedAt: event.modRevision });
    const entry = this.#live.get(id);
    this.#live.delete(id);
    if (entry?.report !== undefined)
      this.#ended.set(id, { ...entry, deletedAt: event.modRevision });
  }

  put(version: Version): void {
    const id = latin1FromBytes(version.keyBytes);
    const record = decodeRecord(version);
    if (record !== undefined) return this.#putRecord(id, version, record);
    this.#records.delete(id);
    const before = this.#live.get(id) ?? this.#ended.get(id);
    this.#ended.delete(id);
    if (!this.#live.has(id) && !this.#makeRoom()) return;
    const report = decodeReport(version);
    if (report?.stopped === true) this.#stopRevision = version.modRevision;
    const hadNoEffect =
      report !== undefined &&
      report.revision >= this.#revision &&
      report.contentRevision < this.#revision;
    this.#live.set(id, {
      key: Uint8Array.from(version.keyBytes),
      report,
      // A key that its process has written again, after its lease expired, is not a new renderer.
      createRevision: before?.createRevision ?? version.createRevision,
      modRevision: version.modRevision,
      hadNoEffect: hadNoEffect || before?.hadNoEffect === true,
    });
  }

  #putRecord(id: string, { keyBytes, modRevision }: Version, record: DecodedRecord): void {
    this.#live.delete(id);
    const before = this.#records.get(id);
    if (before === undefined && this.#records.size >= reportsMax) {
      this.isTruncated = true;
      return;
    }
    const dismissedAt = before?.dismissedAt ?? 0;
    this.#records.set(id, { ...record, key: Uint8Array.from(keyBytes), modRevision, dismissedAt });
  }

  #makeRoom(): boolean {
    if (this.#live.size + this.#ended.size < reportsMax) return true;
    this.isTruncated = true;
    const [oldest] = this.#ended.keys();
    return oldest !== undefined && this.#ended.delete(oldest);
  }
}

interface ReadOptions {
  /** The first revision of the history to read. */
  readonly since: number;
  /** The revision whose state is wanted. */
  readonly until: number;
  readonly signal?: AbortSignal | undefined;
}

/** Fills the set. Returns the first revision that was read, which is later than `since` after a compaction. */
export async function readReports(
  etcd: Etcd,
  ranges: RangeSet,
  reports: ReportSet,
  { since, until, signal }: ReadOptions,
): Promise<number> {
  let first = since;
  const onCompacted = (oldest: number): void => void (first = oldest);
  const options = { since, previous: true, signal, onCompacted };
  for await (const event of storedEvents(etcd, ranges, options)) {
    if (event.modRevision > until) break;
    reports.apply(event);
  }
  // The history has no event for a report that was written before it begins.
  for await (const pair of listRanges(etcd, ranges, { revision: until, signal })) reports.put(pair);
  return first;
}
