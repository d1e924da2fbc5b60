// The keys of change requests and their decisions. They share a transaction with the change that they
// describe, but are not part of it: undoing them would reopen a request, or erase the reason for a change.
// The pointers of canaries count too, because undoing the deletion of one would start an old canary.
import { latin1FromBytes } from "../../base/index.ts";
import type { Target } from "../../client/index.ts";
import {
  applicationsPrefix,
  canariesPrefix,
  decisionsPrefix,
  ownPrefix,
  requestsPrefix,
} from "../../settings/index.ts";
import { covers } from "./range-sets.ts";
import { contains, rangeOf } from "./ranges.ts";

export { decisionsPrefix, requestsPrefix };

const recordRanges = [requestsPrefix, decisionsPrefix, canariesPrefix].map((prefix) =>
  rangeOf({ prefix }),
);
export const ownRange = rangeOf({ prefix: ownPrefix });

const applicationsRange = rangeOf({ prefix: applicationsPrefix });

/** An environment's list of secrets. Undoing a change of it would unmask the values in the history. */
export const isSecretListKey = (key: Uint8Array): boolean =>
  contains(applicationsRange, key) &&
  /^[^/]+\/environments\/[^/]+\/secrets$/.test(
    latin1FromBytes(key).slice(applicationsPrefix.length),
  );

export const isRecordKey = (key: Uint8Array): boolean =>
  recordRanges.some((range) => contains(range, key)) || isSecretListKey(key);

const appliedEnding = "~applied";

/** The record of what `apply` wrote to a prefix. It is among the decisions, because their grants fit it. */
export const appliedKeyOf = (prefix: string): Uint8Array =>
  Buffer.from(decisionsPrefix + prefix + appliedEnding);

export function isAppliedKey(key: Uint8Array): boolean {
  const text = latin1FromBytes(key);
  return text.startsWith(decisionsPrefix) && text.endsWith(appliedEnding);
}

/** Returns true if the target lies within `_quorate/`. Whoever names such a target means the records in it. */
export const isOwnTarget = (target: Target): boolean => covers([ownRange], rangeOf(target));
