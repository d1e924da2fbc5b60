// Acquires a lock, permit or leadership: gets a lease, joins the wait queue, and rejoins it if the
// lease or the key is lost during an outage.
import { isLeaseNotFound } from "../error.ts";
import { type Bytes, type Scope, toBytes } from "../keys.ts";
import { Lease } from "../lease/lease.ts";
import { checkArgument, checkOptions, is, isObject, rule, waitRules } from "../options.ts";
import { Retries } from "../retries.ts";
import type { Session } from "../session.ts";
import { abortable, abortedError, isInterrupted } from "../wire/index.ts";
import { Contender, type QueueDeps } from "./contender.ts";

/** The options of locks, permits and campaigns. */
export interface LockOptions {
  /** Aborting this signal cancels the wait. It does not release a lock that was already acquired. */
  readonly signal?: AbortSignal | undefined;
  /** Fails the wait with `Code.DeadlineExceeded` after this time. Default: no timeout. */
  readonly timeoutMs?: number | undefined;
  /**
   * The TTL of the lease, which is how long others must wait if this process dies. Default: 30. It
   * is ignored if `lease` is given.
   */
  readonly ttlSeconds?: number | undefined;
  /** Uses this lease instead of a new one. Callers that share a lease still exclude each other. */
  readonly lease?: Lease | undefined;
}

const lockRules = {
  ttlSeconds: is.finite,
  lease: rule("a Lease", (value) => isObject(value) && "id" in value && "lost" in value),
  ...waitRules,
};

const ttlSecondsDefault = 30;
/**
 * A caller that gives up waits at most this long for its key's deletion. That then continues in the
 * background.
 */
const leaveWaitMsMax = 1000;

export class ClaimQueue {
  readonly deps: QueueDeps;

  constructor(session: Session, scope: Scope, name: string, permits: number) {
    checkArgument("the name", name, is.string);
    this.deps = { session, scope, name, permits };
  }

  /**
   * Resolves when the caller holds the claim. If it fails, it removes the caller's key from the
   * queue.
   */
  async acquire(value: Bytes, options: LockOptions): Promise<Contender> {
    checkOptions("lock", options, lockRules);
    return (await this.#contend(toBytes(value), options, { waits: true }))!;
  }

  /** Like `acquire`, but returns undefined instead of waiting. */
  async tryAcquire(value: Bytes, options: LockOptions): Promise<Contender | undefined> {
    checkOptions("tryLock", options, lockRules);
    const { timeoutMs = this.deps.session.timeoutMs } = options;
    return await this.#contend(toBytes(value), { ...options, timeoutMs }, { waits: false });
  }

  async #contend(
    value: Uint8Array,
    options: LockOptions,
    { waits }: { readonly waits: boolean },
  ): Promise<Contender | undefined> {
    const { session } = this.deps;
    const { ttlSeconds = ttlSecondsDefault, timeoutMs } = options;
    const ownsLease = options.lease === undefined;
    using limit = session.abortScope([options.signal], timeoutMs);
    const { signal } = limit;
    const retries = new Retries(session.wire);
    // The first grant uses the client's default timeout, so that a wrong endpoint fails instead of
    // looking like a long queue.
    const first = { signal, isHandled: isInterrupted };
    const grant = (timeoutMs?: number): Promise<Lease> =>
      Lease.grant(session, { ttlSeconds, signal, timeoutMs });
    let lease =
      options.lease ??
      (await retries.run(() => grant(timeoutMs), timeoutMs === undefined ? first : { signal }));
    for (;;) {
      const contender = new Contender(this.deps, lease, { ownsLease, retries });
      using attempt = session.abortScope([signal, lease.lost]);
      try {
        const state = await contender.enter(value, { signal: attempt.signal, waits });
        if (state === "holding") return contender;
        await this.#leave(contender);
        if (state === "waiting") return undefined;
      } catch (error) {
        const { aborted: isLost, reason } = lease.lost;
        await this.#leave(contender);
        if (signal.aborted) throw abortedError(signal);
        if (!ownsLease && isLost) throw reason;
        if (!ownsLease || !(isLost || isLeaseNotFound(error))) throw error;
      }
      // The waiter has lost its key or its lease, and goes to the end of the queue.
      if (ownsLease) lease = await retries.run(grant, { signal });
    }
  }

  /**
   * Deletes the waiter's key. It waits for that only while a member is available, so that the
   * caller's timeout is respected.
   */
  async #leave(contender: Contender): Promise<void> {
    const { session } = this.deps;
    using waitLimit = session.abortScope([], leaveWaitMsMax);
    const check = (): void => {
      if (!session.wire.statuses.some(({ state }) => state === "ready")) waitLimit.abort();
    };
    const unsubscribe = session.wire.onChange(check);
    check();
    const timeoutMs = contender.lease.ttlSeconds * 1000;
    await abortable(contender.leave({ timeoutMs }), waitLimit.signal).catch(() => {});
    unsubscribe();
  }
}
