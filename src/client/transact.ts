// Optimistic transactions. All reads see one revision, and the writes happen only if nothing that was
// read has changed.
import { compareBytes, latin1FromBytes } from "../base/index.ts";
import { makeKeyValue, type PutRequest } from "../core/proto/codecs/index.ts";
import { conflict, retryOnConflict } from "./conflicts.ts";
import { isCompacted, isPermissionDenied } from "./error.ts";
import { type Bytes, contains, type KeyRange, type Scope, type Target } from "./keys.ts";
import {
  checkWriteOptions,
  deleteOperation,
  putOperation,
  putRequest,
  rangeRequest,
  type WriteOptions,
} from "./operations.ts";
import { type CallOptions, callRules, checkNoOptions, checkOptions } from "./options.ts";
import { Pair, pairOf } from "./pair.ts";
import type { Session } from "./session.ts";
import { Txn } from "./txn.ts";
import { type Condition, when } from "./conditions.ts";
import { abortable, methods } from "./wire/index.ts";

interface Put {
  /** Relative to the namespace. */
  readonly key: Bytes;
  readonly request: PutRequest;
  /** The key keeps its stored lease, if it has one. */
  readonly keepsLease: boolean;
}

/** etcd's default for `--max-txn-ops`. */
const conditionsMax = 128;

/**
 * Collects the reads and writes of one attempt of `transact`. The writes are sent together at the
 * end.
 */
export class Draft {
  readonly #session: Session;
  readonly #scope: Scope;
  readonly #options: CallOptions;
  /** The revision of the first read that succeeded, or 0. Later reads use it too. */
  #revision = 0;
  /** The read in flight that may still determine that revision. It never rejects. */
  #firstRead: Promise<void> | undefined;
  readonly #conditions = new Map<string, Condition>();
  /** The last put of each key that was not deleted afterwards. */
  readonly #puts = new Map<string, Put>();
  /** The lease of each key that was read, or undefined if the key does not exist. */
  readonly #leases = new Map<string, bigint | undefined>();
  readonly #deletes: KeyRange[] = [];
  #committed: Promise<boolean> | undefined;

  constructor(session: Session, scope: Scope, options: CallOptions) {
    this.#session = session;
    this.#scope = scope;
    this.#options = options;
  }

  /**
   * Reads a key, including this draft's own writes. A pair that the draft has put has 0 for its
   * revisions. If the put keeps the key's lease, `lease` is 0n unless the key was read before.
   * @throws {EtcdError} If the read fails.
   */
  async get(key: Bytes): Promise<Pair | undefined> {
    checkNoOptions("draft.get", arguments[1], "pass them to transact");
    const stored = this.#scope.key(key);
    const id = latin1FromBytes(stored);
    const put = this.#puts.get(id);
    if (put !== undefined) {
      const request = this.#requestOf(put);
      const lease = request.ignoreLease ? (this.#leases.get(id) ?? 0n) : request.lease;
      return new Pair(makeKeyValue({ key: stored, value: request.value, lease }), this.#scope);
    }
    if (this.#isDeleted(stored)) return undefined;
    while (this.#firstRead !== undefined) await this.#firstRead;
    const request = rangeRequest(this.#scope, key, { revision: this.#revision });
    const reading = this.#session.send(methods.range, request, this.#options);
    if (this.#revision === 0) {
      this.#firstRead = Promise.allSettled([reading]).then(([read]) => {
        if (read.status === "fulfilled") this.#revision = read.value.header?.revision ?? 0;
        this.#firstRead = undefined;
      });
    }
    const pair = pairOf((await reading).kvs[0], this.#scope);
    this.#leases.set(id, pair?.lease);
    this.#conditions.set(id, when.modRevision(key, "=", pair?.modRevision ?? 0));
    return pair;
  }

  /**
   * Writes a key at the commit. A later put or delete of the key replaces this one. The key keeps
   * its lease, unless `lease` gives it another, `keepLease` is false, or the user may not read it.
   * @throws {TypeError} If an option is wrong or misspelt, or the draft is committed.
   */
  put(key: Bytes, value: Bytes, options: WriteOptions = {}): void {
    checkWriteOptions("draft.put", options);
    this.#checkOpen();
    const request = putRequest(this.#scope, key, value, options);
    const own = typeof key === "string" ? key : Uint8Array.from(key);
    const id = latin1FromBytes(request.key);
    const earlier = this.#puts.get(id);
    const { keepLease = options.lease === undefined } = options;
    if (keepLease && earlier !== undefined)
      this.#puts.set(id, { ...earlier, request: { ...earlier.request, value: request.value } });
    else if (this.#isDeleted(request.key))
      this.#puts.set(id, {
        key: own,
        request: { ...request, ignoreLease: false },
        keepsLease: false,
      });
    else this.#puts.set(id, { key: own, request, keepsLease: keepLease });
  }

  /**
   * Deletes a key or a range at the commit.
   * @throws {TypeError} If the draft is committed.
   */
  delete(target: Target): void {
    checkNoOptions("draft.delete", arguments[1], "read the key with draft.get to guard it");
    checkOptions("draft.delete", {}, {}, target);
    this.#checkOpen();
    const range = this.#scope.range(target);
    for (const [id, { request }] of this.#puts)
      if (contains(range, request.key)) this.#puts.delete(id);
    this.#deletes.push(range);
  }

  /**
   * Sends the writes, at most once. Returns false if a key that was read has changed. `transact`
   * calls this for you.
   */
  commit(): Promise<boolean> {
    return (this.#committed ??= this.#send());
  }

  /** This is decided late, because the read of a key may end after its put. */
  #requestOf({ request, keepsLease }: Put): PutRequest {
    const id = latin1FromBytes(request.key);
    if (!keepsLease || !this.#leases.has(id)) return request;
    // A key that does not exist has no lease to keep, and etcd would refuse the put.
    return { ...request, ignoreLease: this.#leases.get(id) !== undefined };
  }

  #isDeleted(key: Uint8Array): boolean {
    return this.#deletes.some((range) => contains(range, key));
  }

  #checkOpen(): void {
    if (this.#committed === undefined) return;
    throw new TypeError("the draft has already been committed: is an await missing?");
  }

  /** etcd keeps a lease only on request, and refuses that request for a key that does not exist. */
  async #committedRequestOf(put: Put): Promise<PutRequest> {
    const { request, keepsLease, key } = put;
    const id = latin1FromBytes(request.key);
    if (!keepsLease || request.ignoreLease || this.#leases.has(id)) return this.#requestOf(put);
    try {
      const range = rangeRequest(this.#scope, key, { keysOnly: true });
      const [stored] = (await this.#session.send(methods.range, range, this.#options)).kvs;
      // This only guards against a creation or deletion during the commit. Other writes do not conflict.
      if (!this.#conditions.has(id) && this.#conditions.size < conditionsMax)
        this.#conditions.set(id, stored === undefined ? when.absent(key) : when.present(key));
      return { ...request, ignoreLease: stored !== undefined };
    } catch (error) {
      if (isPermissionDenied(error)) return request;
      throw error;
    }
  }

  async #send(): Promise<boolean> {
    const puts = await Promise.all(
      [...this.#puts.values()].map((put) => this.#committedRequestOf(put)),
    );
    // The reads saw one revision, so without writes there is nothing to check.
    if (puts.length === 0 && this.#deletes.length === 0) return true;
    const keys = puts.map(({ key }) => key).sort(compareBytes);
    const deletes = this.#deletes.flatMap((range) => without(range, keys));
    const writes = [...deletes.map(deleteOperation), ...puts.map(putOperation)];
    const txn = new Txn(this.#session, this.#scope, [...this.#conditions.values()], [writes, []]);
    return (await txn.commit(this.#options)).succeeded;
  }
}

/**
 * Splits a range around the given sorted keys, because etcd rejects a transaction that both deletes
 * and puts a key.
 */
function without(range: KeyRange, keys: readonly Uint8Array[]): KeyRange[] {
  const inside = keys.filter((key) => contains(range, key));
  if (inside.length === 0) return [range];
  if (range.rangeEnd.length === 0) return [];
  const starts = [range.key, ...inside.map((key) => Buffer.concat([key, Uint8Array.of(0)]))];
  return starts
    .map((key, at) => ({ key, rangeEnd: inside[at] ?? range.rangeEnd }))
    .filter((part, at) => at === inside.length || compareBytes(part.key, part.rangeEnd) < 0);
}

/** Runs `work` until it commits without a conflict. */
export async function transact<Result>(
  session: Session,
  scope: Scope,
  work: (draft: Draft) => Promise<Result> | Result,
  options: CallOptions,
): Promise<Result> {
  checkOptions("transact", options, callRules);
  return await retryOnConflict<Result>(session, options, async (signal) => {
    const draft = new Draft(session, scope, { ...options, signal });
    try {
      const result = await abortable(work(draft), signal);
      return (await draft.commit()) ? result : conflict;
    } catch (error) {
      // The revision of the first read was compacted. A new run reads at a newer one.
      if (isCompacted(error)) return conflict;
      throw error;
    }
  });
}
