// The canaries of one request: where it can be started, and how the machines are doing with it.
import * as v from "valibot";
import { equalBytes } from "../../../base/index.ts";
import {
  type Canary,
  canaryOf,
  type CanaryRenderer,
  countUnchanged,
  groupsOf,
  machinesOf,
  type StoredPointer,
} from "../../../configuration/canaries/index.ts";
import {
  Overrides,
  type Readers,
  readersOf,
  type ReportSet,
  SkippedKeys,
} from "../../../configuration/delivery/index.ts";
import {
  covers,
  type Permissions,
  rangeOf,
  unionOf,
} from "../../../configuration/history/index.ts";
import {
  grantsOfMachine,
  missingGrants,
  type Review,
} from "../../../configuration/requests/index.ts";
import {
  canariesPrefix,
  canaryStatusOf,
  isReportKey,
  readsPatch,
  reportsPrefix,
  requestKeyOf,
  targetOf,
} from "../../../settings/index.ts";
import { escapeBytes, namedKeysMax, unescaped } from "../../../values/index.ts";
import { arg, checked } from "../arguments.ts";
import { type Context, currentRevision } from "../context.ts";
import { liveAnswers } from "../live.ts";
import { grantedRanges, mayRead, permissionsOf, readableRanges } from "../permissions.ts";
import { pointersMax, readGrantedPointers, summaryOf } from "./canaries.ts";
import { type CanaryRow, canaryRowOf } from "./canary-row.ts";
import { readRecentReports, rowsMax } from "./delivery.ts";
import { lingeringOf, lingeringRowsOf, revisionsOf } from "./lingering.ts";
import { readReview } from "./requests.ts";

/** What one response is made from. */
interface Facts {
  readonly review: Review;
  readonly readers: Readers;
  readonly pointers: readonly StoredPointer[];
  readonly permissions: Permissions | undefined;
  /** The request's revisions when the page was opened. A machine may have kept any of them. */
  readonly revisions: readonly number[];
  /** The first revision whose reports are known. */
  readonly historyStart: number;
  /** Some machines may be missing, because of the user's roles or a limit. */
  readonly hidesMachines: boolean;
}

/** The machines say whether a key is skipped or overridden. This only finds the names, which they may not report. */
async function rowsOf(
  { etcd, signal }: Context,
  renderers: readonly CanaryRenderer[],
  { review, permissions }: Facts,
): Promise<{ count: number; rows: CanaryRow[] }> {
  const listed = renderers.slice(0, rowsMax);
  const requested = review.changes.map(({ key }) => key);
  const overridden = listed.filter(({ state }) => state === "overridden");
  const overrides = new Overrides(etcd, { readable: permissions?.readable, signal });
  await overrides.read(
    overridden.map(({ report }) => report).filter(({ revision }) => revision > 0),
    requested,
  );
  const skipped = new SkippedKeys(requested);
  const rows = listed.map((renderer) => {
    const { state, report } = renderer;
    const keys = state === "skipped" ? (skipped.of(report) ?? []) : overrides.keysOf(report);
    return canaryRowOf(renderer, keys.slice(0, namedKeysMax).map(escapeBytes));
  });
  return { count: renderers.length, rows };
}

async function runOf(context: Context, running: Canary, facts: Facts) {
  const { group, startedAt, pointer, status } = running;
  const { review, readers, permissions, historyStart, hidesMachines } = facts;
  const target = targetOf(review.id);
  const isActive = status.kind === "active";
  const machines = machinesOf({ group, revision: pointer.revision, startedAt, isActive }, readers);
  const renderers = machines.flatMap((machine) => machine.renderers);
  const unread = (isActive ? status.patch : []).filter(
    (change) => !renderers.some(({ report }) => readsPatch(report, [change])),
  );
  const mayMissExits = historyStart > startedAt;
  const isDelivered = renderers.length > 0 && renderers.every(({ state }) => state === "delivered");
  const toStop = missingGrants({ runCanary: group }, target, permissions);
  return {
    ...summaryOf(running),
    machines: machines.length,
    having: machines.filter((each) => each.renderers.every(({ hasCanary }) => hasCanary)).length,
    ...(await rowsOf(context, renderers, facts)),
    isGreen: isDelivered && !mayMissExits && !hidesMachines,
    mayMissExits,
    /** The requested keys that no machine of the group reads. */
    unreadKeys: unread.map(({ key }) => escapeBytes(key)),
    machineGrants: grantsOfMachine(group, target),
    forbidden: toStop && `To stop this canary, you need ${toStop}.`,
  };
}

async function offersOf({ etcd, signal }: Context, facts: Facts, running: readonly Canary[]) {
  const { review, readers, pointers, permissions } = facts;
  const target = targetOf(review.id);
  const isActiveOn = (group: string): boolean =>
    running.some((each) => each.group === group && each.status.kind === "active");
  const groups = groupsOf(readers, review.revision).filter(({ group }) => !isActiveOn(group));
  const offerOf = async (each: (typeof groups)[number]) => {
    const stored = pointers.find(({ group }) => group === each.group);
    const occupant = stored && (await canaryOf(etcd, stored, { permissions, signal }));
    const missing = missingGrants({ runCanary: each.group }, target, permissions);
    const isOwn = running.some(({ group }) => group === each.group);
    return {
      ...each,
      replaces: stored?.startedAt ?? 0,
      isOccupied: occupant !== undefined && occupant !== "leftover" && !isOwn,
      machineGrants: grantsOfMachine(each.group, target),
      forbidden: missing && `To start or see a canary on this group, you need ${missing}.`,
    };
  };
  return { count: groups.length, rows: await Promise.all(groups.slice(0, rowsMax).map(offerOf)) };
}

async function viewOf(context: Context, facts: Facts) {
  const { review, readers, pointers, permissions, hidesMachines } = facts;
  const running = pointers.flatMap(({ pointer, ...stored }): Canary[] =>
    "problem" in pointer || !equalBytes(pointer.id, review.id)
      ? []
      : [{ ...stored, pointer, status: canaryStatusOf(pointer, review) }],
  );
  const groups = running.map(({ group }) => group);
  const revisions = [...facts.revisions, review.revision];
  const lingering = (await lingeringOf(context, facts, revisions)).filter(
    (holder) => !groups.includes(holder.canary.group),
  );
  const toSee = lingering.map((holder) =>
    missingGrants({ seeCanary: holder.canary.group }, targetOf(review.id), permissions),
  );
  return {
    runs: await Promise.all(running.map((each) => runOf(context, each, facts))),
    offers: await offersOf(context, facts, running),
    unchanged: countUnchanged({ groups, lingering }, readers),
    lingering: lingeringRowsOf(lingering),
    /** The grant for the first of those machines' groups whose pointer the user may not read. */
    toSee: toSee.find((missing) => missing !== undefined),
    hidesMachines,
  };
}

export type CanaryView = Awaited<ReturnType<typeof viewOf>>;

interface Followed extends Pick<Facts, "permissions" | "historyStart" | "revisions"> {
  readonly id: Uint8Array;
  readonly reports: ReportSet;
  readonly hidesReports: boolean;
}

/** Returns undefined if the request is no longer open. */
async function readFacts(context: Context, followed: Followed): Promise<Facts | undefined> {
  const { id, reports, permissions, hidesReports, historyStart, revisions } = followed;
  const review = (await readReview(context, id, permissions))?.review;
  if (review === undefined) return undefined;
  const pointers = await readGrantedPointers(context, permissions);
  const readers = readersOf(
    review.changes.map(({ key }) => key),
    reports,
  );
  const isTruncated = reports.isTruncated || pointers.length > pointersMax;
  const hidesMachines = hidesReports || isTruncated;
  return { review, readers, pointers, permissions, historyStart, revisions, hidesMachines };
}

const canaryShape = v.object({ id: arg.text });

/**
 * Follows the canaries of an open request. Each response contains the complete state. A response with
 * `whyUnknown` or `isClosed` is the last.
 */
export const canary = checked(canaryShape, async function* (context, asked): AsyncGenerator<
  CanaryView | { whyUnknown: string } | { isClosed: true }
> {
  const id = unescaped(asked.id);
  const permissions = await permissionsOf(context);
  const review = (await readReview(context, id, permissions))?.review;
  if (review === undefined) return yield { isClosed: true };
  const allReports = rangeOf({ prefix: reportsPrefix });
  const ranges = await readableRanges(context, { prefix: reportsPrefix });
  if (!(await mayRead(context.etcd, ranges[0]!))) {
    const missing = missingGrants("seeReports", targetOf(id), { readable: [], writable: [] });
    return yield { whyUnknown: `To see or start a canary, you need ${missing}.` };
  }
  const until = await currentRevision(context, ranges[0]!);
  // An earlier version of the request can only have a suspended canary.
  const { reports, first } = await readRecentReports(context, ranges, {
    revision: review.revision,
    until,
  });
  const hidesReports = !covers(ranges, allReports);
  const earlier = await revisionsOf(context, id, { since: first, pointers: [] });
  const revisions = [...earlier, review.revision];
  const followed = { id, reports, permissions, hidesReports, historyStart: first, revisions };
  const ofRequest = [rangeOf(requestKeyOf(id)), rangeOf({ prefix: targetOf(id) })];
  let hasChanged = true;
  const answers = liveAnswers<CanaryView | { isClosed: true }>(context, {
    ranges: unionOf([...ranges, ...grantedRanges(canariesPrefix, permissions), ...ofRequest]),
    options: { revision: until + 1 },
    collect(event) {
      if (isReportKey(event.keyBytes)) reports.apply(event);
      hasChanged = true;
    },
    async take() {
      if (!hasChanged) return undefined;
      hasChanged = false;
      const facts = await readFacts(context, followed);
      return facts === undefined ? { isClosed: true } : viewOf(context, facts);
    },
  });
  for await (const answer of answers) {
    yield answer;
    if ("isClosed" in answer) return;
  }
});
