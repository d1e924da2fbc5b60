// The machines that have not gone back to the stored values after a canary.
import * as v from "valibot";
import { equalBytes } from "../../../base/index.ts";
import {
  canaryOf,
  type Holder,
  holdersOf,
  type StoredPointer,
} from "../../../configuration/canaries/index.ts";
import { type Readers, readersOf } from "../../../configuration/delivery/index.ts";
import {
  covers,
  type Permissions,
  rangeOf,
  requestsPrefix,
  storedEvents,
  unionOf,
} from "../../../configuration/history/index.ts";
import {
  canariesPrefix,
  canaryKeyOf,
  isReportKey,
  reportsPrefix,
  requestKeyOf,
} from "../../../settings/index.ts";
import { unescaped } from "../../../values/index.ts";
import { arg, checked } from "../arguments.ts";
import { type Context, currentRevision } from "../context.ts";
import { liveAnswers } from "../live.ts";
import { grantedRanges, permissionsOf } from "../permissions.ts";
import { pointersMax, readGrantedPointers } from "./canaries.ts";
import { canaryRowOf } from "./canary-row.ts";
import { readRecentReports, rowsMax } from "./delivery.ts";

interface Facts {
  readonly readers: Readers;
  readonly pointers: readonly StoredPointer[];
  readonly permissions: Permissions | undefined;
}

/** Returns the revision of the request that the group should have, or 0. Undefined if the user cannot tell. */
async function activeRevisionOf(
  { etcd, signal }: Context,
  group: string,
  { pointers, permissions }: Facts,
): Promise<number | undefined> {
  const stored = pointers.find((each) => each.group === group);
  if (stored === undefined) {
    const isReadable = !permissions || covers(permissions.readable, rangeOf(canaryKeyOf(group)));
    return isReadable && pointers.length <= pointersMax ? 0 : undefined;
  }
  const canary = await canaryOf(etcd, stored, { permissions, signal });
  if (canary === "unknown") return undefined;
  return canary !== "leftover" && canary.status.kind === "active" ? canary.pointer.revision : 0;
}

/**
 * Returns the holders of a canary that is not active. `revisions` are those of the page's request. Only for
 * that request does it include a holder whose canary the user cannot see, or one that has exited without
 * a record, which nobody could dismiss.
 */
export async function lingeringOf(
  context: Context,
  facts: Facts,
  revisions: readonly number[],
): Promise<Holder[]> {
  const holders = holdersOf(facts.readers);
  const active = new Map<string, number | undefined>();
  for (const group of new Set(holders.map(({ canary }) => canary.group)))
    active.set(group, await activeRevisionOf(context, group, facts));
  return holders.filter(({ state, record, canary: { group, revision } }) => {
    if (active.get(group) === revision) return false;
    const canEnd = state === "lingering" || record !== undefined;
    return revisions.includes(revision) || (canEnd && active.get(group) !== undefined);
  });
}

export const lingeringRowsOf = (holders: readonly Holder[]) => ({
  count: holders.length,
  rows: holders.slice(0, rowsMax).map((holder) => canaryRowOf(holder)),
});

/** Returns the revisions that a request had, as far as the history or a leftover pointer has them. */
export async function revisionsOf(
  { etcd, signal }: Context,
  id: Uint8Array,
  { since, pointers }: { since: number; pointers: readonly StoredPointer[] },
): Promise<number[]> {
  const revisions = pointers.flatMap(({ pointer }) =>
    "problem" in pointer || !equalBytes(pointer.id, id) ? [] : [pointer.revision],
  );
  const options = { since, previous: true, signal, onCompacted: () => {} };
  for await (const { previous } of storedEvents(etcd, [rangeOf(requestKeyOf(id))], options))
    if (previous !== undefined) revisions.push(previous.modRevision);
  return revisions;
}

const lingeringShape = v.object({ id: arg.optionalText });

/** Follows the machines that still have a rejected or withdrawn request, or without `id`, any canary that has ended. */
export const lingering = checked(lingeringShape, async function* (context, asked) {
  const permissions = await permissionsOf(context);
  const ranges = grantedRanges(reportsPrefix, permissions);
  if (ranges.length === 0) {
    yield { ...lingeringRowsOf([]), isLast: true };
    return;
  }
  const until = await currentRevision(context, ranges[0]!);
  const { reports, first } = await readRecentReports(context, ranges, { revision: until, until });
  const readPointers = () => readGrantedPointers(context, permissions);
  const revisions =
    asked.id === undefined
      ? undefined
      : await revisionsOf(context, unescaped(asked.id), {
          since: first,
          pointers: await readPointers(),
        });
  const ofCanaries = [canariesPrefix, requestsPrefix].flatMap((prefix) =>
    grantedRanges(prefix, permissions),
  );
  let hasChanged = true;
  yield* liveAnswers(context, {
    ranges: unionOf([...ranges, ...ofCanaries]),
    options: { revision: until + 1 },
    collect(event) {
      if (isReportKey(event.keyBytes)) reports.apply(event);
      hasChanged = true;
    },
    async take() {
      if (!hasChanged) return undefined;
      hasChanged = false;
      const readers = readersOf("any", reports);
      const facts = { readers, pointers: await readPointers(), permissions };
      const holders = await lingeringOf(context, facts, revisions ?? []);
      const isAsked = ({ canary }: Holder): boolean => revisions?.includes(canary.revision) ?? true;
      return { ...lingeringRowsOf(holders.filter(isAsked)), isLast: false };
    },
  });
});
