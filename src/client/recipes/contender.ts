// Manages one key in a wait queue, from its put until its deletion.
import { Code } from "../../core/errors/index.ts";
import type { TxnRequest } from "../../core/proto/codecs/index.ts";
import { isLeaseNotFound } from "../error.ts";
import type { Scope } from "../keys.ts";
import type { Lease } from "../lease/lease.ts";
import type { CallOptions } from "../options.ts";
import type { Retries } from "../retries.ts";
import type { Session } from "../session.ts";
import { waitForChange } from "../watch/wait-for-change.ts";
import { CallError, methods, onAbort } from "../wire/index.ts";
import { checkQueueKey } from "./claim-key.ts";
import { LeaseKeys } from "./lease-keys.ts";
import {
  deleteIfPresent,
  deletionOf,
  type Position,
  type QueueEntry,
  WaitQueue,
} from "./wait-queue.ts";

export interface QueueDeps {
  readonly session: Session;
  readonly scope: Scope;
  readonly name: string;
  readonly permits: number;
}

export class Contender {
  readonly deps: QueueDeps;
  readonly lease: Lease;
  /** The key, without the prefix of the namespace. */
  readonly key: string;
  /** Set by `enter`. */
  createRevision = 0;
  /** True if the lease was granted for this key alone. */
  readonly #ownsLease: boolean;
  readonly #queue: WaitQueue;
  readonly #retries: Retries;
  readonly #lost = new AbortController();
  /** True if an attempt to put the key got no response, so that it may still be applied. */
  #mayBePutLate = false;
  #isRemoving = false;

  constructor(
    deps: QueueDeps,
    lease: Lease,
    { ownsLease, retries }: { readonly ownsLease: boolean; readonly retries: Retries },
  ) {
    const { session, scope, name, permits } = deps;
    this.deps = deps;
    this.lease = lease;
    this.key = LeaseKeys.of(session, lease).add(scope, name);
    this.#ownsLease = ownsLease;
    this.#retries = retries;
    const txn = (request: Partial<TxnRequest>, signal?: AbortSignal) =>
      session.retry(methods.txn, request, {
        retries,
        signal,
        isHandled: (error) => this.createRevision === 0 && isLeaseNotFound(error),
        onUnknownOutcome: () => (this.#mayBePutLate ||= this.createRevision === 0),
      });
    this.#queue = new WaitQueue(
      { txn, watches: session.watches, retries },
      scope.key(`${name}/`),
      permits,
    );
  }

  /**
   * Aborts when the claim is no longer held, or may not be. Reading it checks the lease against the
   * clock.
   */
  get lost(): AbortSignal {
    if (!this.lease.isAlive) this.#lost.abort(this.lease.lost.reason);
    return this.#lost.signal;
  }

  get #entry(): QueueEntry {
    return { key: this.deps.scope.key(this.key), createRevision: this.createRevision };
  }

  /**
   * Puts the key. With `waits`, it resolves when the key holds the claim or is deleted, and
   * otherwise immediately.
   */
  async enter(
    value: Uint8Array,
    { signal, waits }: { readonly signal: AbortSignal; readonly waits: boolean },
  ): Promise<Position["state"]> {
    const request = { key: this.#entry.key, value, lease: this.lease.id };
    const entry = await this.#queue.enter(request, signal);
    this.createRevision = entry.createRevision;
    const check = (position: Position): void => {
      this.#retries.hasStarted = true;
      if (position.state === "waiting") this.#checkKeysAhead(position);
    };
    const position = waits
      ? await this.#queue.waitForTurn(entry, signal, check)
      : await this.#queue.firstPosition(entry, signal);
    check(position);
    this.lease.lost.throwIfAborted();
    if (position.state === "holding") this.#watchForLoss(position.revision);
    return position.state;
  }

  /**
   * Throws if the claim was lost. It asks the cluster, because the watch may not have reported the
   * loss yet. If there is no response, it relies on the lease, which was alive when the check
   * began.
   */
  async checkTurn(timeoutMs: number): Promise<void> {
    this.lost.throwIfAborted();
    using limit = this.deps.session.abortScope(
      [],
      Math.min(timeoutMs, this.lease.ttlSeconds * 1000),
    );
    const position = await this.#queue.position(this.#entry, limit.signal).catch(() => undefined);
    if (position === undefined || position.state === "holding") return;
    this.#lose(this.#turnLostError());
    this.lost.throwIfAborted();
  }

  /**
   * Deletes the key. If that fails, a key with its own lease expires with it. For a shared lease,
   * the deletion is retried in the background.
   */
  async leave(options: CallOptions): Promise<void> {
    const { session } = this.deps;
    if (this.#ownsLease) return await this.lease.revoke(options);
    this.#lost.abort(new CallError(Code.Canceled, "the claim was released"));
    LeaseKeys.of(session, this.lease).remove(this.#entry.key);
    try {
      const txn = (request: Partial<TxnRequest>) =>
        session.send(methods.txn, request, { ...options, idempotent: true });
      if (this.createRevision === 0) await deleteIfPresent(txn, this.#entry.key);
      else await txn(deletionOf(this.#entry));
      if (this.#mayBePutLate) this.#keepRemoving();
    } catch (error) {
      this.#keepRemoving();
      throw error;
    }
  }

  /**
   * Throws if a key ahead has no lease. It would never expire, so the wait would never end. Any
   * other key that is not a claim causes a warning.
   */
  #checkKeysAhead({ ahead }: Position): void {
    const foreign = ahead.find(({ lease }) => lease === 0n);
    if (foreign === undefined) return this.#warnOfOtherKeys(ahead);
    const key = Buffer.from(this.deps.scope.strip(foreign.key)).toString();
    const [quoted, name] = [JSON.stringify(key), JSON.stringify(this.deps.name)];
    const message = `the key ${quoted} has no lease and blocks the queue of ${name}: store it elsewhere`;
    throw new CallError(Code.FailedPrecondition, message, { key });
  }

  #warnOfOtherKeys(ahead: Position["ahead"]): void {
    const { deps } = this;
    for (const { key, lease } of ahead) checkQueueKey(deps, { key: deps.scope.strip(key), lease });
  }

  #watchForLoss(revision: number): void {
    const { signal } = this.#lost;
    onAbort(
      signal,
      onAbort(this.lease.lost, () => this.#lost.abort(this.lease.lost.reason)),
    );
    // The watch is retried as long as the lease is alive, so it fails only when the claim is lost
    // anyway.
    this.#queue.waitForLoss(this.#entry, revision, signal).then(
      () => this.#lose(this.#turnLostError()),
      (error: unknown) => this.#lose(error),
    );
  }

  #turnLostError(): CallError {
    const message = `the key ${JSON.stringify(this.key)} was deleted, or has lost its place in the queue`;
    return new CallError(Code.Aborted, message, { key: this.key });
  }

  #lose(reason: unknown): void {
    if (this.#lost.signal.aborted) return;
    this.#lost.abort(reason);
    if (this.#ownsLease) return this.lease.release();
    LeaseKeys.of(this.deps.session, this.lease).remove(this.#entry.key);
    this.#keepRemoving();
  }

  /**
   * Retries the deletion. A key on a shared lease would otherwise block the queue as long as that lease
   * lives.
   */
  #keepRemoving(): void {
    if (this.#isRemoving) return;
    this.#isRemoving = true;
    const { session } = this.deps;
    const { key } = this.#entry;
    const options = { signal: this.lease.lost, retries: this.#retries };
    const txn = (request: Partial<TxnRequest>) => session.retry(methods.txn, request, options);
    const remove = async (): Promise<void> => {
      for (;;) {
        const revision = await deleteIfPresent(txn, key);
        if (!this.#mayBePutLate) return;
        await waitForChange(session.watches, { key }, { revision, ...options });
      }
    };
    // The retries stop when the lease is lost or the client closes. The key then expires with the
    // lease.
    remove().catch(() => {});
  }
}
