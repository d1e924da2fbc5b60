// Keys and values below one prefix: what programs do most of the time.
import { makeDeleteRangeRequest } from "../core/proto/codecs/index.ts";
import { type Condition, when } from "./conditions.ts";
import { history, type HistoryOptions } from "./history.ts";
import { isOneKey, type Bytes, type Range, type Scope, type Target } from "./keys.ts";
import { type Codec, codecOf } from "./keyspace/codec.ts";
import { Keyspace } from "./keyspace/keyspace.ts";
import type { StandardSchema } from "./keyspace/standard-schema.ts";
import { Lease, type LeaseOptions } from "./lease/lease.ts";
import { Listing } from "./listing.ts";
import {
  op,
  putRequest,
  type RangeOptions,
  rangeRequest,
  type WriteOptions,
} from "./operations.ts";
import { Pair, pairOf } from "./pair.ts";
import { Election } from "./recipes/election.ts";
import { WaitQueue, type LockOptions } from "./recipes/wait-queue.ts";
import { Lock } from "./recipes/lock.ts";
import { Registry } from "./recipes/registry.ts";
import { Semaphore } from "./recipes/semaphore.ts";
import type { CallOptions, Session } from "./session.ts";
import { type Draft, transact } from "./transact.ts";
import { Txn } from "./txn.ts";
import { View, type ViewOptions } from "./view.ts";
import type { WatchEvent } from "./watch/event.ts";
import { Watch, type WatchOptions } from "./watch/watch.ts";
import { methods } from "./wire/index.ts";

/** When a write shall happen at all. */
export type Guard =
  | { readonly ifAbsent: true }
  | { readonly ifPresent: true }
  /** Write only if the key still matches this pair or modRevision, or is still absent. */
  | { readonly ifUnchanged: Pair | number | undefined };

export interface Written {
  readonly written: true;
  readonly revision: number;
  /** The replaced pair, if the option `previous` was set. */
  readonly previous: Pair | undefined;
}

/** The guard did not hold, and nothing was written. */
export interface NotWritten {
  readonly written: false;
  readonly revision: number;
  /** The key's actual pair, which failed the guard. */
  readonly current: Pair | undefined;
}

export interface GetOptions extends CallOptions {
  /** Read at this revision. */
  readonly revision?: number | undefined;
  /** Any member may answer from what it has: faster, and maybe a little old. */
  readonly serializable?: boolean | undefined;
}

export interface Deleted {
  /** How many keys there were. */
  readonly deleted: number;
  readonly revision: number;
  /** The deleted pairs, if the option `previous` was set. */
  readonly previous: readonly Pair[];
}

export interface DeleteOptions extends CallOptions {
  readonly previous?: boolean | undefined;
}

export class Namespace {
  protected readonly session: Session;
  protected readonly scope: Scope;

  constructor(session: Session, scope: Scope) {
    this.session = session;
    this.scope = scope;
  }

  /** The keys below `prefix`, named without it. Locks, leases' keys and watches are below it, too. */
  namespace(prefix: Bytes): Namespace {
    return new Namespace(this.session, this.scope.within(prefix));
  }

  /** Writes a key. With a guard, `written` says whether the write happened. */
  put(
    key: Bytes,
    value: Bytes,
    options: WriteOptions & CallOptions & Guard,
  ): Promise<Written | NotWritten>;
  put(key: Bytes, value: Bytes, options?: WriteOptions & CallOptions): Promise<Written>;
  async put(
    key: Bytes,
    value: Bytes,
    options: WriteOptions & CallOptions & Partial<Guard> = {},
  ): Promise<Written | NotWritten> {
    const condition = conditionOf(key, options);
    if (condition !== undefined) return this.#putIf(condition, key, value, options);
    const request = putRequest(this.scope, key, value, options);
    const { header, prevKv } = await this.session.call(methods.put, request, options);
    const previous = pairOf(prevKv, this.scope);
    return { written: true, revision: header?.revision ?? 0, previous };
  }

  /** Undefined when there is no such key. */
  async get(key: Bytes, options: GetOptions = {}): Promise<Pair | undefined> {
    const request = rangeRequest(this.scope, key, options);
    const { kvs } = await this.session.call(methods.range, request, options);
    return pairOf(kvs[0], this.scope);
  }

  /** Lists pairs in key order, page by page at one revision; `all()` gives an array. */
  list(target: Target, options: RangeOptions & CallOptions = {}): Listing {
    return new Listing(this.session, this.scope, target, options);
  }

  async count(target: Target, options: GetOptions = {}): Promise<number> {
    const request = { ...rangeRequest(this.scope, target, options), countOnly: true };
    return (await this.session.call(methods.range, request, options)).count;
  }

  /** One key, or all of a range. */
  async delete(target: Target, options: DeleteOptions = {}): Promise<Deleted> {
    const { previous: prevKv = false } = options;
    const request = makeDeleteRangeRequest({ ...this.scope.range(target), prevKv });
    const response = await this.session.call(methods.deleteRange, request, options);
    const { header, deleted, prevKvs } = response;
    const previous = prevKvs.map((encoded) => new Pair(encoded, this.scope));
    return { deleted, revision: header?.revision ?? 0, previous };
  }

  /** Reads a key and writes the result of `change`. Retries after a concurrent write. */
  async update(
    key: Bytes,
    change: (before: Pair | undefined) => Bytes | Promise<Bytes>,
    options: WriteOptions & CallOptions = {},
  ): Promise<Written> {
    let before = await this.get(key, options);
    for (;;) {
      const value = await change(before);
      const outcome = await this.put(key, value, { ...options, ifUnchanged: before });
      if (outcome.written) return outcome;
      before = outcome.current;
    }
  }

  /** Events in order, each once, whatever happens to members and connections. Leaving the loop ends it. */
  watch(target: Target, options: WatchOptions = {}): Watch {
    return new Watch(this.session.watches, this.scope, target, options);
  }

  /** Every change there was, oldest first, as far as history goes back; ends with the present. */
  history(target: Target, options: HistoryOptions = {}): AsyncIterable<WatchEvent> {
    return history(this.session, this.scope, target, options);
  }

  /** A map of all keys with this prefix, or of a range, that follows the cluster. */
  view(target: Bytes | Range, options: ViewOptions = {}): Promise<View> {
    return View.open(this.session, this, isOneKey(target) ? { prefix: target } : target, options);
  }

  /** Entries with typed keys and values: `keyspace("/svc/{env}/{name}", json<Service>())`. */
  keyspace<const Text extends string, Value, Input = Value>(
    template: Text,
    codec: Codec<Value, Input> | StandardSchema<Input, Value>,
  ): Keyspace<Text, Value, Input> {
    return new Keyspace(this, template, codecOf(codec));
  }

  /** Grants a lease and keeps it alive until it is revoked or released. */
  lease(options: LeaseOptions): Promise<Lease> {
    return Lease.grant(this.session, options);
  }

  /** Acquires the named lock, waiting as long as another client holds it. */
  async lock(name: string, options: LockOptions = {}): Promise<Lock> {
    return new Lock(this, await this.#queue(name).join("", options));
  }

  /** Acquires the lock, or returns undefined if another client holds it. */
  async tryLock(name: string, options: LockOptions = {}): Promise<Lock | undefined> {
    const entry = await this.#queue(name).joinIfFree("", options);
    return entry === undefined ? undefined : new Lock(this, entry);
  }

  /** A semaphore with this many permits. All its users must pass the same number. */
  semaphore(name: string, permits: number): Semaphore {
    if (!Number.isSafeInteger(permits) || permits < 1) {
      throw new RangeError(`a semaphore has at least one permit, not ${permits}`);
    }
    return new Semaphore(this.#queue(name, permits));
  }

  election(name: string): Election {
    return new Election(this.#queue(name), name);
  }

  /** Instances of a service, listed as long as their processes live. */
  registry(name: string): Registry {
    return new Registry(this.session, this, name);
  }

  /** `txn().if(when.absent("a")).then(op.put("a", "1")).else(op.get("a")).commit()`. */
  txn(): Txn {
    return new Txn(this.session, this.scope, [], [[], []]);
  }

  /**
   * Runs reads and writes as one serializable transaction. `work` runs again after a conflict, so it
   * must have no other side effects.
   */
  transact<Result>(
    work: (draft: Draft) => Promise<Result> | Result,
    limits: CallOptions = {},
  ): Promise<Result> {
    return transact(this, work, limits);
  }

  #queue(name: string, turns = 1): WaitQueue {
    return new WaitQueue(this.session, this, name, turns);
  }

  async #putIf(
    condition: Condition,
    key: Bytes,
    value: Bytes,
    options: WriteOptions & CallOptions,
  ): Promise<Written | NotWritten> {
    const txn = this.txn()
      .if(condition)
      .then(op.put(key, value, options))
      .else(op.get(key));
    const { succeeded, revision, results } = await txn.commit(options);
    const [pair] = results;
    return succeeded
      ? { written: true, revision, previous: pair }
      : { written: false, revision, current: pair };
  }
}

function conditionOf(key: Bytes, guard: Partial<Guard>): Condition | undefined {
  if ("ifAbsent" in guard && guard.ifAbsent === true) return when.absent(key);
  if ("ifPresent" in guard && guard.ifPresent === true) return when.present(key);
  if (!("ifUnchanged" in guard)) return undefined;
  const { ifUnchanged = 0 } = guard;
  // A key that is not there has the revision 0.
  const read = typeof ifUnchanged === "number" ? ifUnchanged : ifUnchanged.modRevision;
  return when.modRevision(key, "=", read);
}
