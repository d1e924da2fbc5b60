// A held lock, permit or leadership.
import { Code } from "../../core/errors/index.ts";
import type { Lease } from "../lease/lease.ts";
import { type CallOptions, callRules, checkArgument, checkOptions, is } from "../options.ts";
import { type Condition, when } from "../conditions.ts";
import type { CallError } from "../wire/index.ts";
import type { Contender } from "./contender.ts";

/**
 * The longest wait for the cluster after the work is done, both to verify the claim and to release
 * it.
 */
const releaseTimeoutMs = 5000;

/** The contender of each claim. It is removed when the holder releases the claim. */
const contenders = new WeakMap<Claim, Contender>();

/** A held lock, permit or leadership. */
export class Claim implements AsyncDisposable {
  /** The holder's key in the queue. */
  readonly key: string;
  /**
   * A number that increases with each new holder, so that a protected resource can reject earlier
   * holders. It can decrease after a restore without `--bump-revision`.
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
   * A signal that aborts when the claim is no longer held, or may not be: its lease expired or was
   * revoked, its key was deleted, the cluster was restored, or it was released. The signal's reason
   * is an `EtcdError` that explains why.
   */
  get lost(): AbortSignal {
    return this.#contender.lost;
  }

  /**
   * False once the claim is lost. This checks the clock, so it is accurate even after the event
   * loop was blocked.
   */
  get isHeld(): boolean {
    return !this.lost.aborted;
  }

  /**
   * A transaction condition that is true only while this claim is held. It works in any namespace.
   * @example await etcd.txn().if(lock.held).then(op.put("result", "done")).commit();
   */
  get held(): Condition {
    const { prefix } = this.#contender.deps.scope;
    return { ...when.createRevision(this.key, "=", this.fencingToken), prefix };
  }

  /**
   * Releases the claim to the next waiter.
   * @throws {EtcdError} If the cluster does not respond. The claim is then released when its lease
   * expires, at the latest.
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

/**
 * Returns true if the claim was held until this call, or until its holder released it. It asks the
 * cluster, unless the result is known.
 */
export async function wasKept(claim: Claim): Promise<boolean> {
  const { isHeld, lease } = claim;
  try {
    await contenders.get(claim)?.checkTurn(releaseTimeoutMs);
    return true;
  } catch {
    // If the lease ran out during the check, a missing key does not show an earlier loss.
    return isHeld && (lease.lost.reason as CallError | undefined)?.code === Code.DeadlineExceeded;
  }
}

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
