// Which machines have a change, from the reports of `render --watch --report`.
import { createHash } from "node:crypto";
import * as v from "valibot";
import { isCompacted } from "../../../client/index.ts";
import { CanaryPatches } from "../../../configuration/canaries/index.ts";
import {
  deliveryOf,
  type MachineDelivery,
  Overrides,
  readReports,
  type RecordEntry,
  type RendererDelivery,
  ReportSet,
  SkippedKeys,
} from "../../../configuration/delivery/index.ts";
import {
  covers,
  isRecordKey,
  listRanges,
  rangeOf,
  type RangeSet,
  revisionAt,
  UnknownRevisionError,
} from "../../../configuration/history/index.ts";
import { arg, checked, type Parsed } from "../arguments.ts";
import { type Context, currentRevision, eventsBetween } from "../context.ts";
import { liveAnswers } from "../live.ts";
import { mayRead, permissionsOf, readableRanges } from "../permissions.ts";
import {
  isFailing,
  recordsPerNameMax,
  reportsPrefix,
  staleCodes,
} from "../../../settings/index.ts";
import { escapeBytes, escapeText, namedKeysMax } from "../../../values/index.ts";
import { RemainingKeys } from "./remaining-keys.ts";

/** A renderer that has exited without leaving a record is shown for this long, if the server records times. */
const recentMs = 24 * 60 * 60 * 1000;
/**
 * Limits the history that is searched, because the server scans the changes of all keys to find
 * those of the reports.
 */
const historyRevisionsMax = 100_000;
export const rowsMax = 200;

const deliveryShape = v.object({
  selection: arg.selection,
  revision: arg.number,
  /**
   * The digest from an earlier response. After a restore, the same revision can be a different
   * change.
   */
  digest: arg.optionalText,
});
type Request = Parsed<typeof deliveryShape>;

interface Change {
  readonly revision: number;
  readonly keys: readonly Uint8Array[];
  /** Undefined if the revision is compacted. `keys` then lacks those that were deleted or have changed again. */
  readonly digest: string | undefined;
  readonly remaining: RemainingKeys;
}

export interface Unknown {
  readonly whyUnknown: string;
  /** The revision no longer stands for the change, so it must not be undone. */
  readonly isLost?: boolean;
}

const lost = (fact: string): Unknown => ({
  whyUnknown: `${fact} The cluster may have been restored from a backup.`,
  isLost: true,
});

/** Returns the change, or the reason why it is not known. */
async function readChange(context: Context, request: Request): Promise<Change | Unknown> {
  const { etcd, signal } = context;
  const { revision } = request;
  if (!Number.isSafeInteger(revision) || revision < 1)
    return { whyUnknown: "That is not a revision." };
  const ranges = await readableRanges(context, request.selection);
  const now = await currentRevision(context, ranges[0]!);
  if (revision > now) return lost(`Revision ${revision} does not exist.`);
  const keys: Uint8Array[] = [];
  const hash = createHash("sha256");
  const changeOf = (digest: string | undefined, unchangedAt: number): Change => {
    const remaining = new RemainingKeys(context, { keys, unchangedAt, ranges });
    return { revision, keys, digest, remaining };
  };
  try {
    for await (const event of eventsBetween(context, ranges, revision, revision)) {
      if (isRecordKey(event.keyBytes)) continue;
      keys.push(Uint8Array.from(event.keyBytes));
      hash.update(event.keyBytes).update(event.type === "put" ? event.bytes : event.type);
    }
  } catch (error) {
    if (!isCompacted(error)) throw error;
    const filter = { modifiedFrom: revision, modifiedTo: revision, keysOnly: true, signal };
    for await (const { keyBytes } of listRanges(etcd, ranges, filter))
      if (!isRecordKey(keyBytes)) keys.push(keyBytes);
    if (keys.length > 0) return changeOf(undefined, now);
    return {
      whyUnknown: `Revision ${revision} has been compacted, so its keys are no longer known.`,
    };
  }
  const digest = hash.digest("hex");
  if (request.digest !== undefined && request.digest !== digest)
    return lost(`Revision ${revision} is now a different change.`);
  if (keys.length === 0)
    return { whyUnknown: `Revision ${revision} changed no key here that you may read.` };
  return changeOf(digest, revision);
}

/** The revision of a day ago, or an older one if that is not known exactly. */
function recentRevision({ etcd, clock }: Context): Promise<number> {
  return revisionAt(etcd, clock.wallMs() - recentMs).catch((error: unknown) =>
    error instanceof UnknownRevisionError ? error.revision : 1,
  );
}

/** The arguments of the action `dismiss`. */
export const dismissalOf = ({ key, modRevision }: RecordEntry) => ({
  key: escapeBytes(key),
  modRevision,
});

/** What keeps the keys of a change out of a renderer's file. */
interface Obstacles {
  readonly overrides: Overrides;
  readonly skipped: SkippedKeys;
}

const rowOf = (
  { state, report, record }: RendererDelivery,
  { revision }: Change,
  { overrides, skipped }: Obstacles,
) => ({
  state,
  name: report.name,
  host: escapeText(report.host),
  file: escapeText(report.file),
  prefixes: report.prefixes.map(escapeText),
  overriddenBy: overrides.keysOf(report).slice(0, namedKeysMax).map(escapeBytes),
  skippedKeys: (skipped.of(report) ?? []).slice(0, namedKeysMax).map(escapeBytes),
  /** A renderer that has exited may have delivered the change before. */
  hasChange: report.revision >= revision,
  /** It can explain why a renderer has exited. */
  staleCode: staleCodes.find((code) => code === report.stale),
  /** A renderer that has the change may fail to deliver a later one. */
  isFailing: isFailing(report),
  dismissal: state === "gone" && record !== undefined ? dismissalOf(record) : undefined,
});

export type DeliveryRow = ReturnType<typeof rowOf> & {
  /** Another row has the same name, so the host and the file must tell them apart. */
  readonly sharesName: boolean;
};

/** The rows that need attention come first, so that the limit cuts off the others. */
function rowsOf(machines: readonly MachineDelivery[], change: Change, obstacles: Obstacles) {
  const renderers = machines.flatMap((machine) => machine.renderers);
  const uses = new Map<string, number>();
  for (const { report } of renderers) uses.set(report.name, (uses.get(report.name) ?? 0) + 1);
  const listOf = (chosen: readonly RendererDelivery[]) => ({
    count: chosen.length,
    rows: chosen.slice(0, rowsMax).map((renderer): DeliveryRow => ({
      ...rowOf(renderer, change, obstacles),
      sharesName: uses.get(renderer.report.name)! > 1,
    })),
  });
  return {
    exceptions: listOf(renderers.filter(({ state }) => state !== "delivered")),
    delivered: listOf(renderers.filter(({ state }) => state === "delivered")),
  };
}

async function summaryOf(
  { etcd, signal }: Context,
  change: Change,
  reports: ReportSet,
  overrides: Overrides,
) {
  // Reports continue to arrive during the read, and those belong to the next response.
  const { live, ended, records } = reports;
  // This is read after the reports, so it covers every revision that they mention.
  const keys = await change.remaining.read();
  const { revision, remaining } = change;
  const running = live.flatMap(({ report }) => report ?? []);
  const having = running.filter((report) => report.revision >= revision);
  await overrides.read(having, keys);
  const canaries = await CanaryPatches.read(etcd, having, { keys, signal });
  const skipped = new SkippedKeys(keys);
  const { machines, invalidKeys, overflows } = deliveryOf(
    {
      revision,
      keys,
      isOverridden: (report) => overrides.has(report),
      isHiddenByCanary: (report) => canaries.hidesChange(report),
      isSkipped: (report) => (skipped.of(report) ?? []).length > 0,
    },
    { live, ended, records },
  );
  const countOf = (...states: MachineDelivery["state"][]): number =>
    machines.filter(({ state }) => states.includes(state)).length;
  const unchanged = machines.filter(
    ({ state, renderers }) =>
      state === "no-effect" && renderers.every((renderer) => renderer.state !== "delivered"),
  );
  const all = machines.flatMap((machine) => machine.renderers);
  const counted = all.filter(({ state }) => state !== "stopped");
  return {
    counts: {
      machines: machines.length - countOf("stopped"),
      having: countOf("delivered", "no-effect", "overridden", "skipped"),
      skipping: countOf("skipped"),
      overridden: countOf("overridden"),
      unchanged: unchanged.length,
      stoppedRenderers: all.length - counted.length,
      unrecordedRenderers: counted.filter(({ record }) => record === undefined).length,
    },
    /** The keys that later changes have replaced. The machines are counted for the other keys. */
    replaced: { count: change.keys.length - keys.length, revision: remaining.replacedAt },
    ...rowsOf(machines, change, { overrides, skipped }),
    invalid: {
      count: invalidKeys.length,
      keys: invalidKeys.slice(0, namedKeysMax).map((key) => escapeBytes(key.subarray(0, 200))),
    },
    overflows: {
      count: overflows.length,
      limit: recordsPerNameMax,
      first: overflows
        .slice(0, namedKeysMax)
        .map((record) => ({ name: record.report.name, dismissal: dismissalOf(record) })),
    },
    isTruncated: reports.isTruncated,
    hidesOverrides: overrides.isIncomplete,
    hidesCanaries: counted.some(({ report }) => canaries.isUnknown(report)),
    hidesSkipped: counted.some(({ report }) => skipped.of(report) === undefined),
  };
}

/** Returns true if every counted renderer has the whole change, and nothing is left to explain. */
function isDelivered(summary: Awaited<ReturnType<typeof summaryOf>>): boolean {
  const { counts, exceptions, invalid, overflows, replaced, hidesOverrides, isTruncated } = summary;
  // Machines are stopped every day, so those are only shown next to the count.
  const hasExceptions = exceptions.count > counts.stoppedRenderers;
  const hasRemarks = hasExceptions || [invalid, overflows, replaced].some(({ count }) => count > 0);
  const isIncomplete =
    hidesOverrides || summary.hidesSkipped || summary.hidesCanaries || isTruncated;
  return counts.machines > 0 && !hasRemarks && !isIncomplete;
}

/** Reads the reports at `until`, with the exits of the last day and those since `revision`. */
export async function readRecentReports(
  context: Context,
  ranges: RangeSet,
  { revision, until }: { revision: number; until: number },
) {
  const { etcd, signal } = context;
  const wanted = Math.min(revision, await recentRevision(context));
  const since = Math.max(1, wanted, until - historyRevisionsMax);
  const reports = new ReportSet(revision);
  const first = await readReports(etcd, ranges, reports, { since, until, signal });
  return { reports, wanted, first };
}

async function* follow(context: Context, change: Change, ranges: RangeSet) {
  const { etcd, signal } = context;
  const until = await currentRevision(context, ranges[0]!);
  const { revision } = change;
  const { reports, wanted, first } = await readRecentReports(context, ranges, { revision, until });
  const readable = (await permissionsOf(context))?.readable;
  const overrides = new Overrides(etcd, { readable, signal });
  const facts = {
    digest: change.digest,
    keys: { count: change.keys.length, first: change.keys.slice(0, namedKeysMax).map(escapeBytes) },
    hidesReports: !covers(ranges, rangeOf({ prefix: reportsPrefix })),
    /** Set if the history begins so late that a renderer which was stopped recently may be missing. */
    historyStart: first > Math.max(1, wanted) ? first : undefined,
  };
  let hasChanged = true;
  yield* liveAnswers(context, {
    ranges,
    options: { revision: until + 1 },
    collect(event) {
      reports.apply(event);
      hasChanged = true;
    },
    async take() {
      if (!hasChanged) return undefined;
      hasChanged = false;
      const summary = await summaryOf(context, change, reports, overrides);
      // Where some renderers have no record, another like them may have died before the history begins.
      const mayMissDeaths = summary.counts.unrecordedRenderers > 0 && first > 1;
      const isGreen = isDelivered(summary) && !facts.hidesReports && !mayMissDeaths;
      return { ...facts, ...summary, mayMissDeaths, isGreen };
    },
  });
}

export type DeliverySummary =
  ReturnType<typeof follow> extends AsyncGenerator<infer Summary> ? Summary : never;

/**
 * Follows the reports. Each response contains the complete state. A response with `whyUnknown` is
 * the last.
 */
export const delivery = checked(deliveryShape, async function* (context, request): AsyncGenerator<
  DeliverySummary | Unknown
> {
  const change = await readChange(context, request);
  if ("whyUnknown" in change) return yield change;
  const ranges = await readableRanges(context, { prefix: reportsPrefix });
  if (!(await mayRead(context.etcd, ranges[0]!)))
    return yield { whyUnknown: `Your roles do not let you read the reports in ${reportsPrefix}.` };
  yield* follow(context, change, ranges);
});
