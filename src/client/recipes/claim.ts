// A held lock, permit or leadership.
import { Code } from "../../core/errors/index.ts";
import { type Condition, when } from "../conditions.ts";
import type { Lease } from "../lease/lease.ts";
import type { Namespace } from "../namespace.ts";
import { op } from "../operations.ts";
import type { CallOptions } from "../session.ts";
import { CallError } from "../wire/index.ts";
import type { QueueEntry } from "./wait-queue.ts";

export class Claim implements AsyncDisposable {
  readonly key: string;
  /** Increases with each owner, so a protected resource can refuse earlier owners. */
  readonly fencingToken: number;
  /** Aborts when the claim has ended, or may have, and when it is released. */
  readonly lost: AbortSignal;
  readonly lease: Lease;
  protected readonly space: Namespace;
  readonly #ownsLease: boolean;
  readonly #released = new AbortController();

  constructor(space: Namespace, entry: QueueEntry) {
    this.space = space;
    this.key = entry.key;
    this.fencingToken = entry.createRevision;
    this.lease = entry.lease;
    this.lost = entry.ownsLease
      ? entry.lease.lost
      : AbortSignal.any([entry.lease.lost, this.#released.signal]);
    this.#ownsLease = entry.ownsLease;
  }

  /** For `txn().if(…)`: what is written so is written by the owner, or not at all. */
  get held(): Condition {
    return when.createRevision(this.key, "=", this.fencingToken);
  }

  /** Lets the next one have its turn. */
  async release(options: CallOptions = {}): Promise<void> {
    if (this.#ownsLease) return this.lease.revoke(options);
    this.#released.abort(new CallError(Code.Canceled, "the claim was released"));
    const txn = this.space.txn().if(this.held).then(op.delete(this.key));
    await txn.commit({ idempotent: true, ...options });
  }

  /** Like `release`. If the cluster is unreachable, the claim ends when its lease expires. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#ownsLease) return this.lease[Symbol.asyncDispose]();
    await this.release().catch(() => {});
  }
}
