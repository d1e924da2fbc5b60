// Reads, writes, watches and leases below one prefix. The recipes are built on these.
import { makeDeleteRangeRequest } from "../core/proto/codecs/index.ts";
import { conflict, retryOnConflict } from "./conflicts.ts";
import { isOutcomeUnknown } from "./error.ts";
import { history, type HistoryOptions } from "./history.ts";
import { type Bytes, isOneKey, type Range, type Scope, type Target } from "./keys.ts";
import { Lease, type LeaseOptions } from "./lease/lease.ts";
import { Listing } from "./listing.ts";
import {
  op,
  putOperation,
  putRequest,
  type RangeOptions,
  rangeRequest,
  type WriteOptions,
  writeRules,
} from "./operations.ts";
import {
  type CallOptions,
  callOptionsOf,
  callRules,
  checkOptions,
  is,
  isObject,
  noGuards,
  rule,
} from "./options.ts";
import { Pair, pairOf } from "./pair.ts";
import type { Session } from "./session.ts";
import { type Draft, transact } from "./transact.ts";
import { Txn } from "./txn.ts";
import { type Condition, when } from "./conditions.ts";
import { View, type ViewOptions } from "./view.ts";
import type { WatchEvent } from "./watch/event.ts";
import { Watch, type WatchOptions } from "./watch/watch.ts";
import { abortable, methods } from "./wire/index.ts";

/** The condition of a guarded put. */
export type Guard =
  | {
      /** Writes only if the key does not exist. */
      readonly ifAbsent: true;
    }
  | {
      /** Writes only if the key exists. */
      readonly ifPresent: true;
    }
  | DeleteGuard;

/** The condition of a guarded delete. */
export interface DeleteGuard {
  /**
   * Writes only if the key is unchanged since this pair or modRevision was read. Undefined means
   * that the key must still be absent.
   */
  readonly ifUnchanged: Pair | number | undefined;
}

/** The options of `put` and `update`. */
export interface PutOptions extends WriteOptions, CallOptions {
  /**
   * Deletes the key after this many seconds, unless it is written again. The key gets its own
   * lease. This is ignored if `lease` is given.
   */
  readonly ttlSeconds?: number | undefined;
}

/** The result of a put that was applied. */
export interface Written {
  readonly written: true;
  readonly revision: number;
  /** The replaced pair, if the option `previous` was set. */
  readonly previous: Pair | undefined;
}

/** The result of a put whose guard failed. */
export interface NotWritten {
  readonly written: false;
  readonly revision: number;
  /** The key's current pair, or undefined if the key does not exist. */
  readonly current: Pair | undefined;
}

/** The options of `get` and `count`. */
export interface GetOptions extends CallOptions {
  /** Reads the state at this revision. */
  readonly revision?: number | undefined;
  /** Lets any member respond from its local state, which is faster but may be slightly stale. */
  readonly serializable?: boolean | undefined;
}

/** The result of a delete. */
export interface Deleted {
  /** How many keys were deleted. */
  readonly deleted: number;
  readonly revision: number;
  /** The deleted pairs, if the option `previous` was set. */
  readonly previous: readonly Pair[];
}

/** The result of a guarded delete. */
export interface GuardedDelete extends Deleted {
  /** False if the guard failed, in which case nothing was deleted. */
  readonly succeeded: boolean;
  /** The key's current pair, if the guard failed. */
  readonly current: Pair | undefined;
}

/** The options of `delete`. */
export interface DeleteOptions extends CallOptions {
  /** Also returns the deleted pairs. */
  readonly previous?: boolean | undefined;
}

const ifUnchanged = rule("a pair or a revision", (value) =>
  is.count.accepts(isObject(value) ? value["modRevision"] : value),
);
const ttlSeconds = rule("a number above 0", (value) => Number.isFinite(value) && Number(value) > 0);
const sameLease = { keepLease: true, ttlSeconds: undefined, lease: undefined };
const updateRules = { ...writeRules, ttlSeconds, ...callRules };
const putRules = { ...updateRules, ifAbsent: is.boolean, ifPresent: is.boolean, ifUnchanged };
const getRules = { revision: is.integer, serializable: is.boolean, ...callRules };
const deleteRules = { ...noGuards, previous: is.boolean, ifUnchanged, ...callRules };

/**
 * Every method throws a `TypeError` for a wrong argument or a misspelt option, and an `EtcdError`
 * if the cluster rejects the request or does not respond in time.
 */
export class Kv {
  protected readonly session: Session;
  protected readonly scope: Scope;

  constructor(session: Session, scope: Scope) {
    this.session = session;
    this.scope = scope;
  }

  /**
   * Writes a key if the guard's condition is true. `written` reports whether it was.
   * @throws {EtcdError} With `isOutcomeUnknown` if the write may have been applied.
   * @example const { written } = await etcd.put("owner", "ada", { ifAbsent: true });
   */
  put(key: Bytes, value: Bytes, options: PutOptions & Guard): Promise<Written | NotWritten>;
  /**
   * Writes a key.
   * @throws {EtcdError} With `isOutcomeUnknown` if the write may have been applied.
   * @example await etcd.put("session/7", "ada", { ttlSeconds: 60 });
   */
  put(key: Bytes, value: Bytes, options?: PutOptions): Promise<Written>;
  async put(key: Bytes, value: Bytes, options: PutOptions = {}): Promise<Written | NotWritten> {
    checkOptions("put", options, putRules);
    const condition = conditionOf(key, options);
    const request = putRequest(this.scope, key, value, options);
    if (options.ttlSeconds !== undefined && options.lease === undefined)
      return await this.#putWithTtl(key, value, options);
    if (condition === undefined) {
      const { header, prevKv } = await this.session.send(methods.put, request, options);
      const previous = pairOf(prevKv, this.scope);
      return { written: true, revision: header?.revision ?? 0, previous };
    }
    const txn = this.txn().if(condition).then(putOperation(request)).else(op.get(key));
    const { succeeded, revision, results } = await Txn.commitGuarded(txn, "put", options);
    return succeeded
      ? { written: true, revision, previous: results[0] }
      : { written: false, revision, current: results[0] };
  }

  /**
   * Reads a key. Returns undefined if it does not exist.
   * @throws {EtcdError} If `revision` has been compacted: see `isCompacted`.
   * @example const level = (await etcd.get("config/level"))?.text ?? "info";
   */
  async get(key: Bytes, options: GetOptions = {}): Promise<Pair | undefined> {
    checkOptions("get", options, getRules);
    const request = rangeRequest(this.scope, key, options);
    const { kvs } = await this.session.send(methods.range, request, options);
    return pairOf(kvs[0], this.scope);
  }

  /**
   * Lists pairs in key order. They are read in pages, all at the same revision, starting when the
   * loop begins.
   * @throws {EtcdError} From the loop, for example if that revision is compacted meanwhile: see
   * `isCompacted`.
   * @example for await (const { key, text } of etcd.list({ prefix: "config/" })) console.log(key, text);
   */
  list(target: Target, options: RangeOptions & CallOptions = {}): Listing {
    return new Listing(this.session, this.scope, target, options);
  }

  /**
   * Counts the keys in a range.
   * @throws {EtcdError} If `revision` has been compacted: see `isCompacted`.
   */
  async count(target: Target, options: GetOptions = {}): Promise<number> {
    checkOptions("count", options, getRules, target);
    const request = { ...rangeRequest(this.scope, target, options), countOnly: true };
    return (await this.session.send(methods.range, request, options)).count;
  }

  /**
   * Deletes a key if it has not changed. `succeeded` is false if it has.
   * @throws {EtcdError} With `isOutcomeUnknown` if the key may have been deleted.
   * @example const { succeeded } = await etcd.delete("job/1", { ifUnchanged: pair });
   */
  delete(key: Bytes, options: DeleteOptions & DeleteGuard): Promise<GuardedDelete>;
  /**
   * Deletes a key, or all keys of a range.
   * @throws {EtcdError} With `isOutcomeUnknown` if the keys may have been deleted.
   * @example const { deleted } = await etcd.delete({ prefix: "jobs/" });
   */
  delete(target: Target, options?: DeleteOptions): Promise<Deleted>;
  async delete(target: Target, options: DeleteOptions = {}): Promise<Deleted> {
    checkOptions("delete", options, deleteRules, target);
    if ("ifUnchanged" in options) return await this.#deleteIf(target, options);
    const { previous: prevKv = false } = options;
    const request = makeDeleteRangeRequest({ ...this.scope.range(target), prevKv });
    const response = await this.session.send(methods.deleteRange, request, options);
    const { header, deleted, prevKvs } = response;
    const previous = prevKvs.map((encoded) => new Pair(encoded, this.scope));
    return { deleted, revision: header?.revision ?? 0, previous };
  }

  /**
   * Atomically replaces a key's value with the result of `change`. If another client writes the key
   * in between, `change` is called again. The key keeps its lease, unless `ttlSeconds` or `lease` gives
   * it another, or `keepLease` is false. With `keepLease: true`, `ttlSeconds` and `lease` apply
   * only to a new key.
   * @throws {EtcdError} With `Code.DeadlineExceeded` if it keeps conflicting with other writers,
   * and with `isOutcomeUnknown` if the write may have been applied. It is never applied twice.
   * @example await etcd.update("visits", (before) => String(Number(before?.text ?? 0) + 1));
   */
  async update(
    key: Bytes,
    change: (before: Pair | undefined) => Bytes | Promise<Bytes>,
    options: PutOptions = {},
  ): Promise<Written> {
    checkOptions("update", options, updateRules);
    const { keepLease = options.ttlSeconds === undefined && options.lease === undefined } = options;
    return await retryOnConflict<Written>(this.session, options, async (signal) => {
      const before = await this.get(key, { ...callOptionsOf(options), signal });
      const value = await abortable(change(before), signal);
      const lease = keepLease && before !== undefined ? sameLease : { keepLease: false };
      const outcome = await this.put(key, value, {
        ...options,
        ...lease,
        signal,
        ifUnchanged: before,
      });
      return outcome.written ? outcome : conflict;
    });
  }

  /**
   * Starts a watch. It reports each event once and in order, even if members or connections fail.
   * @throws {EtcdError} From the loop. See `isCompacted`, `isRolledBack` and `isPermissionDenied`.
   * @example for await (const event of etcd.watch({ prefix: "jobs/" })) console.log(event.type, event.key);
   */
  watch(target: Target, options: WatchOptions = {}): Watch {
    return new Watch(this.session.watches, this.scope, target, options);
  }

  /**
   * Yields the past events of a key or range, oldest first, up to the moment when the loop begins.
   * @throws {EtcdError} From the loop, for example if `revision` has been compacted: see
   * `isCompacted`.
   */
  history(target: Target, options: HistoryOptions = {}): AsyncIterable<WatchEvent> {
    return history(this.session, this.scope, target, options);
  }

  /**
   * Returns an in-memory map of the keys with this prefix, or in this range, and keeps it up to
   * date. If the cluster is down, it waits, unless `timeoutMs` is set.
   * @throws {EtcdError} If the user may not read the keys, or a certificate is rejected.
   * @example const config = await etcd.view("config/"); config.get("config/level")?.text;
   */
  view(target: Bytes | Range, options: ViewOptions = {}): Promise<View> {
    const range = isOneKey(target) ? { prefix: target } : target;
    return View.open({ session: this.session, scope: this.scope, target: range }, options);
  }

  /**
   * Grants a lease, and keeps renewing it until it is revoked or released.
   * @throws {EtcdError} If `id` is already in use, or the TTL is too large.
   * @example await etcd.put("alive/me", "1", { lease: await etcd.lease({ ttlSeconds: 10 }) });
   */
  lease(options: LeaseOptions): Promise<Lease> {
    return Lease.grant(this.session, options);
  }

  /**
   * Starts building an etcd transaction, with conditions and two branches.
   * @example await etcd.txn().if(when.absent("a")).then(op.put("a", "1")).else(op.get("a")).commit();
   */
  txn(): Txn {
    return new Txn(this.session, this.scope, [], [[], []]);
  }

  /**
   * Runs the reads and writes of `work` as one serializable transaction, and returns its result.
   * After a conflict, `work` runs again, so it must have no other side effects.
   * @throws {EtcdError} Like `update`.
   * @example await etcd.transact(async (draft) => draft.put("b", (await draft.get("a"))?.text ?? ""));
   */
  transact<Result>(
    work: (draft: Draft) => Promise<Result> | Result,
    options: CallOptions = {},
  ): Promise<Result> {
    return transact(this.session, this.scope, work, options);
  }

  async #putWithTtl(key: Bytes, value: Bytes, options: PutOptions): Promise<Written | NotWritten> {
    const { session } = this;
    const { ttlSeconds, timeoutMs = session.timeoutMs, ...rest } = options;
    if (rest.keepLease === true)
      throw new TypeError("ttlSeconds and keepLease can only be combined in update");
    const endsMs = session.host.nowMs() + timeoutMs;
    const { ID } = await session.send(methods.leaseGrant, { TTL: Math.ceil(ttlSeconds!) }, options);
    // Revoke the lease only if the put certainly failed. Once a key has had it, a program may have
    // read it from the pair and reused it. If the revocation fails, the lease expires after its
    // TTL.
    const revoke = (): void => void session.send(methods.leaseRevoke, { ID }, {}).catch(() => {});
    try {
      const leased = { ...rest, lease: ID, timeoutMs: endsMs - session.host.nowMs() };
      const outcome: Written | NotWritten = await this.put(key, value, leased);
      if (!outcome.written) revoke();
      return outcome;
    } catch (error) {
      if (!isOutcomeUnknown(error)) revoke();
      throw error;
    }
  }

  async #deleteIf(key: Target, options: DeleteOptions): Promise<GuardedDelete> {
    if (!isOneKey(key)) throw new TypeError("ifUnchanged applies to a single key, not a range");
    const txn = this.txn().if(conditionOf(key, options)!).then(op.get(key), op.delete(key));
    const { succeeded, revision, results } = await Txn.commitGuarded(
      txn.else(op.get(key)),
      "delete",
      options,
    );
    const [pair, deleted = 0] = results;
    const previous = succeeded && options.previous === true && pair !== undefined ? [pair] : [];
    return { succeeded, deleted, revision, previous, current: succeeded ? undefined : pair };
  }
}

function conditionOf(key: Bytes, options: object): Condition | undefined {
  const guard: { ifAbsent?: boolean; ifPresent?: boolean } & Partial<DeleteGuard> = options;
  const conditions: Condition[] = [];
  if (guard.ifAbsent === true) conditions.push(when.absent(key));
  if (guard.ifPresent === true) conditions.push(when.present(key));
  if ("ifUnchanged" in guard) {
    // A key that does not exist has the revision 0.
    const read = guard.ifUnchanged ?? 0;
    conditions.push(when.modRevision(key, "=", typeof read === "number" ? read : read.modRevision));
  }
  if (conditions.length > 1)
    throw new TypeError("specify only one of ifAbsent, ifPresent and ifUnchanged");
  return conditions[0];
}
