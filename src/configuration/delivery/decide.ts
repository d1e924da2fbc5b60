// Decides which machines have a change. It does no I/O.
import { groupBy } from "../../base/index.ts";
import { type Report, type StaleCode, staleCodes } from "../../settings/index.ts";
import { exists, machineIdOf, type Reader, readersOf } from "./readers.ts";
import type { RecordEntry, ReportSet } from "./report-set.ts";

/** The states of a renderer, ordered from the most urgent to the least. */
const states = [
  "gone",
  "reload-failed",
  ...staleCodes,
  "stale",
  "waiting",
  "canary",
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
  /** Returns true if this renderer has a canary that replaces one of the keys. */
  readonly isHiddenByCanary?: (report: Report) => boolean;
}

const isStaleCode = (code: string): code is StaleCode => staleCodes.some((each) => each === code);

function stateOf({ report, hasEnded, hadNoEffect }: Reader, change: Change): State {
  if (report.stopped) return "stopped";
  if (hasEnded) return "gone";
  if (report.revision >= change.revision) {
    if (change.isHiddenByCanary?.(report) === true) return "canary";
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

function machineOf(entries: readonly Reader[], change: Change): MachineDelivery {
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
  const { current } = readersOf(change.keys, { live, ended, records });
  const machines = [...groupBy(current, machineIdOf).values()]
    .map((entries) => machineOf(entries, change))
    .toSorted((a, b) => compareStates(a, b) || nameOrder.compare(a.name, b.name));
  const invalidKeys = live.filter(({ report }) => report === undefined).map(({ key }) => key);
  const overflows = records.filter((record) => record.isOverflow && exists(record));
  return { machines, invalidKeys, overflows };
}
