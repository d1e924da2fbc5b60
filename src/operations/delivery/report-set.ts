// The reports that exist now, and the last reports of the renderers that have exited recently.
import { latin1FromBytes } from "../../base/index.ts";
import type { Etcd, Pair } from "../../client/index.ts";
import { listRanges, type RangeSet, storedEvents } from "../history/index.ts";
import { decodeReport, type Report, type StoredReport } from "./report.ts";

/** How many reports are kept in memory. Those of exited renderers are dropped first. */
export const reportsMax = 20_000;

export interface ReportEntry {
  readonly key: Uint8Array;
  /** Undefined if the key is not a valid report. */
  readonly report: Report | undefined;
  readonly createRevision: number;
  readonly modRevision: number;
  /** The renderer has read the change in question, and its file stayed the same. */
  readonly hadNoEffect: boolean;
}

type Version = StoredReport & Pick<Pair, "createRevision">;
type ReportEvent =
  | (Version & { readonly type: "put" })
  | {
      readonly type: "delete";
      readonly keyBytes: Uint8Array;
      readonly previous?: Version | undefined;
    };

export class ReportSet {
  /** The revision of the change in question. */
  readonly #revision: number;
  readonly #live = new Map<string, ReportEntry>();
  /** In the order of their deletion. */
  readonly #ended = new Map<string, ReportEntry>();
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

  /** The events of one key must come in order. */
  apply(event: ReportEvent): void {
    if (event.type === "put") return this.put(event);
    const id = latin1FromBytes(event.keyBytes);
    if (!this.#live.has(id) && event.previous !== undefined) this.put(event.previous);
    const entry = this.#live.get(id);
    this.#live.delete(id);
    if (entry?.report !== undefined) this.#ended.set(id, entry);
  }

  put(version: Version): void {
    const id = latin1FromBytes(version.keyBytes);
    const before = this.#live.get(id) ?? this.#ended.get(id);
    this.#ended.delete(id);
    if (!this.#live.has(id) && !this.#makeRoom()) return;
    const report = decodeReport(version);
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
