// Decides for each key whether a plan changes it. Every kind of plan goes through these rules.
import { equalBytes, humanSize, latin1FromBytes } from "../../base/index.ts";
import { type Etcd, isPermissionDenied, type Pair, type Target } from "../../client/index.ts";
import { isClaimKey } from "../../client/primitives/index.ts";
import { OperationError } from "../../connection/index.ts";
import { markOf } from "../../settings/index.ts";
import {
  contains,
  isAppliedKey,
  isOneKey,
  isOwnTarget,
  isRecordKey,
  isSecretListKey,
  rangeOf,
} from "../ranges/index.ts";
import { leaseReasonOf } from "./lease-rule.ts";
import { laterChangesStay } from "./notes.ts";
import { withoutOwnedMarks } from "./owned-marks.ts";
import type {
  Change,
  KeyPlan,
  KeyState,
  LeftOut,
  LeftOutReason,
  OtherKeys,
  PlanOptions,
  SplitKey,
  WantedKey,
} from "./plan.ts";

export const defaultLimit = { keys: 1_000_000, bytes: 1024 ** 3 };

export const noOtherKeys: OtherKeys = { keys: [], count: 0, isComplete: true };

export const stateOf = (pair: Pair | undefined): KeyState | undefined =>
  pair && { value: pair.bytes, lease: pair.lease };

export const currentOf = (pair: Pair | undefined): Change["current"] =>
  pair && { value: pair.bytes, lease: pair.lease, modRevision: pair.modRevision };

export const deletionOf = (pair: Pair): Change => ({
  key: pair.keyBytes,
  current: currentOf(pair),
  wanted: undefined,
});

export const isSameState = (a: KeyState | undefined, b: KeyState | undefined): boolean =>
  a === undefined || b === undefined
    ? a === b
    : a.lease === b.lease && equalBytes(a.value, b.value);

/** Returns the wanted state of a key: that of `version`, or absent if there is no version. */
export const wantedAs = (key: Uint8Array, version: Pair | undefined): WantedKey => ({
  key,
  value: version?.bytes,
  lease: version?.lease ?? 0n,
});

export class PlanBuilder {
  readonly changes: Change[] = [];
  readonly warnings: string[] = [];
  readonly leftOut: LeftOut[] = [];
  readonly #etcd: Etcd;
  readonly #options: PlanOptions;
  readonly #includesLeased: boolean | "live";
  readonly #isRange: boolean;
  readonly #keepsRecords: boolean;
  readonly #excludes: (key: Uint8Array) => boolean;
  readonly #liveLeases = new Map<bigint, boolean>();
  readonly #unchangedKeys: { readonly key: Uint8Array }[] = [];
  #bytes = 0;

  constructor(etcd: Etcd, target: Target | undefined, options: PlanOptions) {
    this.#etcd = etcd;
    this.#options = options;
    this.#isRange = target !== undefined && !isOneKey(rangeOf(target));
    this.#includesLeased = options.includeLeased ?? (target !== undefined && !this.#isRange);
    this.#keepsRecords = target !== undefined && !isOwnTarget(target);
    const { exclude = [] } = options;
    const ranges = typeof exclude === "function" ? [] : exclude.map(rangeOf);
    this.#excludes =
      typeof exclude === "function"
        ? exclude
        : (key) => ranges.some((range) => contains(range, key));
  }

  /** Like `add`, for a setting. If one of its `marks` changes, the key is put even with the same text. */
  async addWithMarks(
    asked: WantedKey,
    pair: Pair | undefined,
    marks: readonly Change[],
  ): Promise<void> {
    const count = this.changes.length;
    await this.#add(asked, pair, { isChangedSince: false, isRetyped: marks.length > 0 });
    if (this.changes.length > count) this.changes.push(...marks);
  }

  add(asked: WantedKey, pair: Pair | undefined, isChangedSince = false): Promise<void> {
    return this.#add(asked, pair, { isChangedSince, isRetyped: false });
  }

  async #add(
    asked: WantedKey,
    pair: Pair | undefined,
    { isChangedSince, isRetyped }: { isChangedSince: boolean; isRetyped: boolean },
  ): Promise<void> {
    const isForced = isRetyped && asked.value !== undefined;
    const { key, value, origin } = asked;
    const current = currentOf(pair);
    // Use the wanted lease, or else the one that the key has now.
    const lease = (value === undefined ? undefined : asked.lease) ?? current?.lease ?? 0n;
    if (!isForced && this.#skipsEqual(key, current, value && { value, lease })) return;
    if (this.#isExcluded(key)) return this.leaveOut(key, "excluded");
    if (this.#isKeptRecord(key)) return this.leaveOut(key, "record");
    const askedLease = value === undefined ? 0n : (asked.lease ?? 0n);
    const isLeaseGone = askedLease !== 0n && !(await this.#isLive(askedLease));
    if (
      lease !== 0n &&
      this.#leavesOutLeased(key, lease, { isLeaseGone, exists: pair !== undefined })
    )
      return;
    const wanted = value && { value, lease: isLeaseGone ? 0n : askedLease };
    if (!isForced && this.#skipsEqual(key, current, wanted)) return;
    const endedLease = isLeaseGone ? askedLease : undefined;
    this.changes.push({ key, current, wanted, endedLease, isChangedSince, origin });
    this.#count(key.length + (value?.length ?? 0) + (current?.value.length ?? 0));
  }

  leaveOut(key: Uint8Array, reason: LeftOutReason, { exists } = { exists: false }): void {
    // Copy the key, because a view would keep the whole response in memory.
    const copy = Uint8Array.from(key);
    const cause = this.#isKeptRecord(key) ? "record" : reason;
    this.leftOut.push({ key: copy, reason: this.#isExcluded(key) ? "excluded" : cause, exists });
    this.#count(key.length);
  }

  /** The Latin-1 text of the keys that `exclude` has left out. */
  excludedNames(): Set<string> {
    const excluded = this.leftOut.filter(({ reason }) => reason === "excluded");
    return new Set(excluded.map(({ key }) => latin1FromBytes(key)));
  }

  finish(revision: number, otherKeys = noOtherKeys, split: readonly SplitKey[] = []): KeyPlan {
    const { warnings } = this;
    // A key that is left out keeps its type.
    const changes = withoutOwnedMarks(this.changes, this.leftOut);
    // Nobody expects an undo to change the record of `apply` or a list of secrets.
    const leftOut = withoutOwnedMarks(this.leftOut).filter(
      ({ key, reason }) =>
        reason !== "record" || changes.length === 0 || !(isAppliedKey(key) || isSecretListKey(key)),
    );
    const splitKeys =
      this.#options.partial === true || changes.length === 0 ? [] : withoutOwnedMarks(split);
    // Warn only of the "later" keys. The other split keys are already listed as left out.
    const later = split.filter(({ reason }) => reason === "later");
    if (this.#options.partial === true && changes.length > 0 && later.length > 0)
      warnings.push(laterChangesStay(later));
    const unchangedKeys = this.#unchangedKeys;
    const unchanged = withoutOwnedMarks(unchangedKeys, [...unchangedKeys, ...changes]).length;
    return { revision, changes, leftOut, splitKeys, unchanged, unchangedKeys, otherKeys, warnings };
  }

  #skipsEqual(
    key: Uint8Array,
    current: KeyState | undefined,
    wanted: KeyState | undefined,
  ): boolean {
    if (wanted !== undefined && this.#options.putsEqualValues === true) return false;
    if (!isSameState(current, wanted)) return false;
    this.#unchangedKeys.push({ key: Uint8Array.from(key) });
    return true;
  }

  #leavesOutLeased(
    key: Uint8Array,
    lease: bigint,
    { isLeaseGone, exists }: { isLeaseGone: boolean; exists: boolean },
  ): boolean {
    const returnsUnnamed = this.#isRange && !exists;
    const change = { isClaim: isClaimKey(key, lease), isLeaseGone, returnsUnnamed };
    const reason = leaseReasonOf(change, this.#includesLeased);
    if (reason !== undefined) this.leaveOut(key, reason, { exists });
    return reason !== undefined;
  }

  #isKeptRecord(key: Uint8Array): boolean {
    return (this.#keepsRecords && isRecordKey(key)) || (this.#isRange && isSecretListKey(key));
  }

  #isExcluded(key: Uint8Array): boolean {
    const owner = markOf({ key })?.settingKey;
    return this.#excludes(key) || (owner !== undefined && this.#excludes(owner));
  }

  #count(bytes: number): void {
    const limit = this.#options.limit ?? defaultLimit;
    this.#bytes += bytes;
    if (this.changes.length + this.leftOut.length <= limit.keys && this.#bytes <= limit.bytes)
      return;
    throw new OperationError(
      `cannot change more than ${limit.keys} keys or ${humanSize(limit.bytes)} at once. ` +
        "Split the operation, for example by using a longer prefix",
    );
  }

  async #isLive(lease: bigint): Promise<boolean> {
    const known = this.#liveLeases.get(lease);
    if (known !== undefined) return known;
    const isLive = await this.#etcd.leases.get(lease, { signal: this.#options.signal }).then(
      (info) => info !== undefined,
      (error: unknown) => {
        // etcd denies this request only if the lease exists and has keys that the user may not
        // read.
        if (isPermissionDenied(error)) return true;
        throw error;
      },
    );
    this.#liveLeases.set(lease, isLive);
    return isLive;
  }
}
