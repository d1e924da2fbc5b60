// A held lock, permit or leadership.
import type { Lease } from "../lease/lease.ts";
import { type CallOptions, callRules, checkArgument, checkOptions, is } from "../options.ts";
import { type Condition, when } from "../conditions.ts";
import type { Contender } from "./contender.ts";

/** The longest wait for the cluster after the work: for the check of the claim, and for its release. */
const releaseTimeoutMs = 5000;

/** A claim that its holder has released has no entry. */
const contenders = new WeakMap<Claim, Contender>();

/** A held lock, permit or leadership. */
export class Claim implements AsyncDisposable {
  /** The holder's key in the queue. */
  readonly key: string;
  /**
   * Increases with each holder, so that a protected resource can refuse earlier holders. A restore
   * without `--bump-revision` sets it back.
   */
  readonly fencingToken: number;
  /** The lease of the key. */
  readonly lease: Lease;
  readonly #contender: Contender;

  constructor(contender: Contender) {
    this.key = contender.key;
    this.fencingToken = contender.createRevision;
    this.lease = contender.lease;
    this.#contender = contender;
    contenders.set(this, contender);
  }

  /**
   * Aborts when the claim has ended, or may have: its lease ran out or was revoked, its key was deleted,
   * the cluster was restored, or it was released. The reason is an `EtcdError` that says why.
   */
  get lost(): AbortSignal {
    return this.#contender.lost;
  }

  /** False once the claim is lost. It reads the clock, so it is right after a blocked event loop. */
  get isHeld(): boolean {
    return !this.lost.aborted;
  }

  /**
   * A condition that is true only while this claim is held, in a transaction of any namespace.
   * @example await etcd.txn().if(lock.held).then(op.put("result", "done")).commit();
   */
  get held(): Condition {
    const { prefix } = this.#contender.deps.scope;
    return { ...when.createRevision(this.key, "=", this.fencingToken), prefix };
  }

  /**
   * Gives the turn to the next waiter.
   * @throws {EtcdError} If the cluster does not answer. The claim then ends with its lease at the latest.
   */
  async release(options: CallOptions = {}): Promise<void> {
    checkOptions("release", options, callRules);
    if (this.isHeld) contenders.delete(this);
    await this.#contender.leave(options);
  }

  /** Like `release`, but never throws. */
  async [Symbol.asyncDispose](): Promise<void> {
    const timeoutMs = Math.min(this.lease.ttlSeconds * 1000, releaseTimeoutMs);
    await this.release({ timeoutMs }).catch(() => {});
  }
}

/** A held lock. No other client holds it until `lost` aborts. */
export class Lock extends Claim {}

/** Runs `work` with a claim, and throws if the claim was lost before `work` ended. */
export async function runWhileHeld<Held extends Claim, Result>(
  acquire: () => Promise<Held>,
  work: (claim: Held) => Promise<Result> | Result,
): Promise<Result> {
  checkArgument("the callback", work, is.function);
  await using claim = await acquire();
  const result = await work(claim);
  await contenders.get(claim)?.checkTurn(releaseTimeoutMs);
  return result;
}
