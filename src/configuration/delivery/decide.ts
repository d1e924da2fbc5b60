// Decides which machines have a change. It does no I/O.
import { compareBytes, encodeUtf8 } from "../../base/index.ts";
import { hashOfKey, type Report, type StaleCode, staleCodes } from "../../settings/index.ts";
import { keysBelow } from "./keys-below.ts";
import type { RecordEntry, ReportEntry, ReportSet } from "./report-set.ts";

/** The states of a renderer, ordered from the most urgent to the least. */
const states = [
  "gone",
  "reload-failed",
  ...staleCodes,
  "stale",
  "waiting",
  "skipped",
  "overridden",
  "no-effect",
  "delivered",
  "stopped",
] as const;

/** `stale` stands for a code that this version does not know. */
type State = (typeof states)[number];

export interface RendererDelivery {
  readonly state: State;
  readonly report: Report;
  /** Without a record, a renderer that dies is known only from the history. */
  readonly record: RecordEntry | undefined;
}

/** The renderers with the same name on the same host. */
export interface MachineDelivery {
  readonly name: string;
  readonly host: string;
  /** The state of its first renderer. */
  readonly state: State;
  /** Only those that read the changed keys, with the worst state first. */
  readonly renderers: readonly RendererDelivery[];
}

export interface Delivery {
  /** The machines that read the changed keys, with the worst state first. */
  readonly machines: readonly MachineDelivery[];
  /** The keys below the prefix of the reports that are not valid reports. */
  readonly invalidKeys: readonly Uint8Array[];
  /** One for each name that had no room for a record. It is not known which keys those renderers read. */
  readonly overflows: readonly RecordEntry[];
}

interface Change {
  readonly revision: number;
  /** Only the keys that no later change has replaced, because any later revision counts as having them. */
  readonly keys: readonly Uint8Array[];
  /** Returns true if a later prefix of this renderer overrides one of the keys. */
  readonly isOverridden?: (report: Report) => boolean;
  /** Returns true if the `--allow` of this renderer skips one of the keys. */
  readonly isSkipped?: (report: Report) => boolean;
}

interface ValidEntry extends ReportEntry {
  readonly report: Report;
  readonly hasEnded: boolean;
  readonly record?: RecordEntry | undefined;
}

function groupBy<Item>(items: readonly Item[], idOf: (item: Item) => string): Item[][] {
  const groups = new Map<string, Item[]>();
  for (const item of items) {
    const id = idOf(item);
    if (!groups.has(id)) groups.set(id, []);
    groups.get(id)!.push(item);
  }
  return [...groups.values()];
}

/**
 * Leaves out the old entries of renderers that were restarted. All entries are for the same file.
 *
 * A new renderer accounts for one that has exited, if that one wrote nothing after the new one
 * started. It accounts for only one, so if two clones exit and one returns, the other still shows
 * as gone.
 */
function withoutRestarted(entries: readonly ValidEntry[]): ValidEntry[] {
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
const wasNeverDelivered = (entries: readonly ValidEntry[]): boolean =>
  entries.every(
    ({ hasEnded, report, record }) => hasEnded && report.revision === 0 && record === undefined,
  );

const machineIdOf = ({ report }: ValidEntry): string => JSON.stringify([report.name, report.host]);

const fileIdOf = ({ report }: { report: Report }): string =>
  JSON.stringify([report.name, report.host, report.file]);

const exists = ({ modRevision, dismissedAt }: RecordEntry): boolean => modRevision > dismissedAt;

/** Adds the renderers of which only a record is left, and leaves out those that were dismissed. */
function withRecords(
  entries: readonly ValidEntry[],
  records: readonly RecordEntry[],
): ValidEntry[] {
  const byFile = new Map(records.map((record) => [fileIdOf(record), record]));
  const orphans = new Set(records.filter(exists));
  const result: ValidEntry[] = [];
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

const isStaleCode = (code: string): code is StaleCode => staleCodes.some((each) => each === code);

function stateOf({ report, hasEnded, hadNoEffect }: ValidEntry, change: Change): State {
  if (report.stopped) return "stopped";
  if (hasEnded) return "gone";
  if (report.revision >= change.revision) {
    if (change.isSkipped?.(report) === true) return "skipped";
    if (change.isOverridden?.(report) === true) return "overridden";
    return hadNoEffect ? "no-effect" : "delivered";
  }
  if (report.stale !== null) return isStaleCode(report.stale) ? report.stale : "stale";
  return report.reloadFailed ? "reload-failed" : "waiting";
}

const compareStates = (a: { state: State }, b: { state: State }): number =>
  states.indexOf(a.state) - states.indexOf(b.state);

const nameOrder = new Intl.Collator("en", { numeric: true });

function machineOf(entries: readonly ValidEntry[], change: Change): MachineDelivery {
  const renderers = entries
    .map((entry) => ({ state: stateOf(entry, change), report: entry.report, record: entry.record }))
    .toSorted(compareStates);
  const { state, report } = renderers[0]!;
  return { name: report.name, host: report.host, state, renderers };
}

export function deliveryOf(
  change: Change,
  { live, ended, records }: Pick<ReportSet, "live" | "ended" | "records">,
): Delivery {
  const valid = (entries: readonly ReportEntry[], { isDeleted }: { isDeleted: boolean }) =>
    entries.flatMap(({ report, ...entry }): ValidEntry[] =>
      report === undefined ? [] : [{ ...entry, report, hasEnded: isDeleted || report.stopped }],
    );
  const readsKeys = readerTest(change.keys);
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
  const readers = groupBy(all, fileIdOf)
    .filter((entries) => !(wasNeverDelivered(entries) && running.has(machineIdOf(entries[0]!))))
    .flatMap(withoutRestarted)
    .filter(({ report }) => readsKeys(report));
  const machines = groupBy(readers, machineIdOf)
    .map((entries) => machineOf(entries, change))
    .toSorted((a, b) => compareStates(a, b) || nameOrder.compare(a.name, b.name));
  const invalidKeys = live.filter(({ report }) => report === undefined).map(({ key }) => key);
  const overflows = records.filter((record) => record.isOverflow && exists(record));
  return { machines, invalidKeys, overflows };
}
