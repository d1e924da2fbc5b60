// One page of the open requests or of the decisions, for the targets that the user may read.
import { isPermissionDenied, type Pair } from "../../../client/index.ts";
import { type ChangeRequest, digestOfChanges, parseDecision } from "../../../settings/index.ts";
import { readCanaryFailures, readSlots, withFailures } from "../../canaries/index.ts";
import { namedKeysMax } from "../../values/index.ts";
import type { Moment } from "../../history/index.ts";
import { grantedParts, type Limits, mayHideKeys } from "../../permissions/index.ts";
import { decisionsPrefix, unionOf, requestsPrefix, withPairs } from "../../ranges/index.ts";
import {
  checkDecisions,
  isUndone,
  type ListPosition,
  missingGrants,
  newestRecords,
  parseRequest,
  readableTargets,
  targetOf,
  writersOf,
} from "../../requests/index.ts";
import type { Centre } from "../centre.ts";
import { readEnvironments } from "../environment.ts";
import { decisionSummaryOf, openSummaryOf, type RequestSummary } from "./summary.ts";

type List = "open" | "decided";

interface Listing {
  readonly list: List;
  /** An environment's requests include those for the prefixes that it inherits. */
  readonly scope:
    | { readonly prefix: string }
    | { readonly app: string; readonly env?: string | undefined };
  readonly limit: number;
  /** The `next` of the page before. */
  readonly after?: ListPosition | undefined;
  /** A time is compared with the one that each record states, so it needs no history. */
  readonly since?: Moment | undefined;
  /** Finds out which requests are outdated and which decisions are undone, with further reads for each. */
  readonly readsKeys?: boolean;
}

interface RequestPage {
  readonly items: readonly RequestSummary[];
  readonly next: ListPosition | undefined;
  /** A folder of the scope that the user may not read completely. */
  readonly hiddenFolder: string | undefined;
  /** Set if the user may read nothing of the scope. It names the grants that would help. */
  readonly advice: string | undefined;
}

const folders = { open: requestsPrefix, decided: decisionsPrefix };

/** It names only targets that the user may read already. */
function adviceOf(list: List, permissions: Limits): string {
  const records = list === "open" ? "requests" : "decisions";
  const step = list === "open" ? "seeRequests" : "seeDecisions";
  const grants = readableTargets(permissions)
    .slice(0, namedKeysMax)
    .map((target) => missingGrants(step, target, permissions));
  if (grants.length === 0)
    return `Your roles do not include ${records}, or a whole folder whose ${records} you could see.`;
  const purpose = list === "open" ? "make or decide them" : "decide or to give a reason";
  return (
    `Your roles do not include ${records}. To see those of the folders that you may read, ` +
    `you need ${grants.join(" or ")}. To ${purpose}, you need readwrite instead.`
  );
}

/** Returns undefined if the user may not read the keys. */
async function hasChangedKey(
  { etcd, signal }: Centre,
  { changes }: ChangeRequest,
): Promise<boolean | undefined> {
  try {
    for await (const [{ replaces }, pair] of withPairs(etcd, changes, { keysOnly: true, signal }))
      if (replaces !== (pair?.modRevision ?? 0)) return true;
    return false;
  } catch (error) {
    if (!isPermissionDenied(error)) throw error;
    return undefined;
  }
}

async function openSummaries(
  centre: Centre,
  pairs: readonly Pair[],
  { readsKeys }: Listing,
): Promise<RequestSummary[]> {
  if (pairs.length === 0) return [];
  const { etcd, signal } = centre;
  const { permissions } = await centre.identify();
  const versions = pairs.map((pair) => ({ key: pair.keyBytes, revision: pair.modRevision }));
  const requests = pairs.map(({ bytes }) => parseRequest(bytes));
  const digests = requests.map((each) => ("problem" in each ? "" : digestOfChanges(each.changes)));
  const [authors, slots, failures] = await Promise.all([
    writersOf(etcd, versions, { signal }),
    readSlots(etcd, { permissions, signal }),
    readCanaryFailures(etcd, { digests, permissions, signal }),
  ]);
  const verdicts = withFailures(slots, failures).filter(({ outcome }) => outcome === "failed");
  return Promise.all(
    pairs.map(async ({ keyBytes, modRevision: revision }, at) => {
      const id = keyBytes.subarray(requestsPrefix.length);
      const request = requests[at]!;
      const summary = openSummaryOf({ id, revision, request, author: authors[at] });
      if ("problem" in request) return summary;
      const failed = verdicts.filter(({ digest }) => digest === digests[at]);
      return {
        ...summary,
        isOutdated: readsKeys ? await hasChangedKey(centre, request) : undefined,
        failedCanaries: failed.length > 0 ? failed.map(({ label }) => label) : undefined,
      };
    }),
  );
}

async function decisionSummaries(
  centre: Centre,
  pairs: readonly Pair[],
  { readsKeys }: Listing,
): Promise<RequestSummary[]> {
  const { etcd, signal } = centre;
  const { permissions } = await centre.identify();
  const checked = await checkDecisions(etcd, pairs, { permissions, signal });
  return Promise.all(
    checked.map(async (each) => ({
      ...decisionSummaryOf(each, permissions),
      isUndone: readsKeys ? await isUndone(etcd, each, { signal }) : undefined,
    })),
  );
}

/** A record that cannot be read has no time, and is listed so that it is not overlooked. */
function isSince({ list, since }: Listing, { bytes, modRevision }: Pair): boolean {
  if (since === undefined) return true;
  if ("revision" in since) return modRevision >= since.revision;
  const record = list === "open" ? parseRequest(bytes) : parseDecision(bytes);
  return "problem" in record || Date.parse(record.time) >= since.timeMs;
}

export async function listRequests(centre: Centre, asked: Listing): Promise<RequestPage> {
  const { list, scope, limit, after, since } = asked;
  const { permissions } = await centre.identify();
  const folder = folders[list];
  const targets =
    "prefix" in scope
      ? [scope.prefix]
      : (await readEnvironments(centre, scope)).flatMap(({ requestTargets }) => requestTargets);
  const prefixes = targets.map((target) => folder + target);
  const ranges = unionOf(prefixes.flatMap((prefix) => grantedParts({ prefix }, permissions)));
  const { pairs, next } = await newestRecords(centre.etcd, ranges, {
    limit,
    after,
    readsValues: since !== undefined && "timeMs" in since,
    isListed: (pair) =>
      !mayHideKeys({ prefix: targetOf(pair.keyBytes.subarray(folder.length)) }, permissions) &&
      isSince(asked, pair),
    signal: centre.signal,
  });
  const isDenied = permissions.kind === "limited" && ranges.length === 0;
  return {
    items: await (list === "open" ? openSummaries : decisionSummaries)(centre, pairs, asked),
    next,
    hiddenFolder: prefixes.find((prefix) => mayHideKeys({ prefix }, permissions)),
    advice: isDenied ? adviceOf(list, permissions) : undefined,
  };
}
