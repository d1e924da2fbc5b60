// Handles renewals on the leader, which is the primary lessor (EtcdServer.LeaseRenew and
// lessor.Renew).
//
// A renewal is not replicated, so it normally succeeds immediately. It has to wait if this member
// may have lost the leadership, if the lease's grant may not be applied yet, if the lease has
// expired but is not revoked yet, or if a checkpoint must be cleared first.
import type { Id64 } from "../../../base/index.ts";
import { EtcdError, errors } from "../../../core/errors/index.ts";
import type { Lessor } from "../../../core/lease/index.ts";
import {
  encodeLeaseCheckpointRequest,
  makeLeaseCheckpoint,
  makeLeaseCheckpointRequest,
} from "../../../core/proto/index.ts";
import type { Cancel, Clock } from "../../../io/host/index.ts";
import type { RaftLoop } from "../turn/raft-loop.ts";
import type { RaftLoopDeps } from "../turn/raft-loop-deps.ts";

/** Receives the lease's new TTL in seconds, 0 if it does not exist, or an error. */
export type Renewed = (outcome: number | EtcdError) => void;

/** A leader that has stalled for this many heartbeats may have been replaced without knowing it. */
const missedHeartbeatsMax = 3;
/** How long to wait for a lease that may be granted but not yet applied here (applyTimeout). */
export const applyTimeoutMs = 1000;

interface Waiting {
  readonly id: Id64;
  readonly done: Renewed;
  readonly isAbandoned: () => boolean;
  /** For an unknown lease: wait until this index is applied, or until `endMs`. */
  readonly index: number;
  readonly endMs: number;
}

export class LeaseRenewals {
  readonly #lessor: Lessor;
  readonly #loop: RaftLoop;
  readonly #clock: Clock;
  readonly #hold: RaftLoopDeps["hold"];
  #cancel: Cancel = () => {};
  #lastMs = 0;
  /** True after a stall, until a read index confirms that this member still leads. */
  #isDoubtful = false;
  #waiting: Waiting[] = [];

  constructor(deps: { lessor: Lessor; loop: RaftLoop; clock: Clock; hold?: RaftLoopDeps["hold"] }) {
    this.#lessor = deps.lessor;
    this.#loop = deps.loop;
    this.#clock = deps.clock;
    this.#hold = deps.hold;
  }

  start(): void {
    this.#lastMs = this.#clock.nowMs();
    this.#cancel = this.#loop.ticker.every(this.#loop.settings.heartbeatMs, () => {
      this.#poll();
      this.#lastMs = this.#clock.nowMs();
      // Timers fire before the sockets are read, when a slow leader has heard from nobody for long.
      if (this.#waiting.length > 0) this.#clock.later(() => this.#pollWaiting());
    });
  }

  stop(): void {
    this.#cancel();
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { done } of waiting) done(errors.stopped());
  }

  /**
   * Renews a lease. `done` gets `notPrimaryLessor` if the request should go to another member. If
   * `isAbandoned` returns true, the caller has left, and `done` may never be called.
   */
  renew(id: Id64, done: Renewed, isAbandoned: () => boolean): void {
    if (!this.#lessor.isPrimary) return done(errors.notPrimaryLessor());
    this.#poll();
    if (!this.#isDoubtful) return this.#renewHere(id, done, isAbandoned);
    this.#confirmLead((error) => (error ? done(error) : this.#renewHere(id, done, isAbandoned)));
  }

  /**
   * Renews a follower's batch. `done` gets the new TTLs, with 0 for a lease that must be renewed
   * individually. The leadership is confirmed once for the whole batch, because falling back to
   * individual requests would swamp a leader that is already slow.
   */
  renewBatch(ids: readonly Id64[], done: (outcome: readonly number[] | EtcdError) => void): void {
    if (!this.#lessor.isPrimary) return done(errors.notPrimaryLessor());
    this.#poll();
    const ttls = (): number[] => ids.map((id) => this.#extend(id));
    if (!this.#isDoubtful) {
      // Extend them even without a quorum, so that they do not expire while the response is
      // delayed.
      const extended = ttls();
      if (this.#loop.hasRecentQuorum) return done(extended);
    }
    this.#confirmLead((error) => {
      const leads = error === undefined && this.#lessor.isPrimary && this.#loop.hasRecentQuorum;
      done(leads ? ttls() : errors.notPrimaryLessor());
    });
  }

  #confirmLead(done: (error?: EtcdError) => void): void {
    // While a failpoint pauses the member, etcd's Raft still learns of a new leader. Ours runs no
    // turns, so a read index would block.
    if (this.#hold?.isHeld === true) return done(errors.notPrimaryLessor());
    this.#loop.readIndex((error) => {
      if (error !== undefined) return done(errors.notPrimaryLessor());
      this.#isDoubtful = false;
      done();
    });
  }

  /** Returns the new TTL, or 0 if the lease cannot be renewed without waiting. */
  #extend(id: Id64): number {
    const nowMs = this.#clock.nowMs();
    if (this.#lessor.status(id, nowMs) !== "alive") return 0;
    return this.#lessor.renew(id, nowMs)?.ttl ?? 0;
  }

  #renewHere(id: Id64, done: Renewed, isAbandoned: () => boolean): void {
    const nowMs = this.#clock.nowMs();
    if (!this.#lessor.isPrimary) return done(errors.notPrimaryLessor());
    switch (this.#lessor.status(id, nowMs)) {
      case "alive": {
        const ttl = this.#lessor.renew(id, nowMs)?.ttl ?? 0;
        if (this.#loop.hasRecentQuorum) return done(ttl);
        // Delay the response until a quorum has been heard from. Another member may be the leader,
        // and it allows for only one election timeout of our renewals. The lease was extended
        // anyway, so that it does not expire during the wait.
        this.#waiting.push({ id, done, isAbandoned, index: 0, endMs: nowMs });
        return;
      }
      case "checkpointed":
        return this.#clearCheckpoint(id, done);
      case "expired":
      case "unknown": {
        const { appliedIndex, committedIndex: index } = this.#loop;
        if (!this.#lessor.has(id) && appliedIndex >= index)
          return this.#confirmUnknown(id, done, isAbandoned);
        this.#waiting.push({ id, done, isAbandoned, index, endMs: nowMs + applyTimeoutMs });
      }
    }
  }

  /**
   * Confirms the leadership before reporting a lease as unknown. A leader that was elected early
   * may have granted the lease, and a TTL of 0 would make its client give it up.
   */
  #confirmUnknown(id: Id64, done: Renewed, isAbandoned: () => boolean): void {
    this.#loop.readIndex((error) => {
      if (error !== undefined) done(errors.notPrimaryLessor());
      else if (this.#lessor.has(id)) this.#renewHere(id, done, isAbandoned);
      else done(0);
    });
  }

  /**
   * Clears the lease's checkpoint and then renews it, so that the next leader does not resume from
   * a remaining time that predates this renewal.
   */
  #clearCheckpoint(id: Id64, done: Renewed): void {
    const checkpoints = [makeLeaseCheckpoint({ ID: id, remainingTTL: 0 })];
    const request = encodeLeaseCheckpointRequest(makeLeaseCheckpointRequest({ checkpoints }));
    this.#loop.propose("upkeep", "leaseCheckpoint", request, (outcome) => {
      if (outcome instanceof EtcdError) return done(outcome);
      if (!this.#lessor.isPrimary) return done(errors.notPrimaryLessor());
      done(this.#lessor.renew(id, this.#clock.nowMs())?.ttl ?? 0);
    });
  }

  /** Detects a stall. Both the timer and requests call it, because either may run first afterwards. */
  #poll(): void {
    const missed = (this.#clock.nowMs() - this.#lastMs) / this.#loop.settings.heartbeatMs;
    if (missed > missedHeartbeatsMax) this.#isDoubtful = true;
  }

  /**
   * Re-examines the waiting renewals. One for an expired lease waits for its revocation or a new
   * leader.
   */
  #pollWaiting(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const one of waiting) if (!one.isAbandoned()) this.#check(one);
  }

  #check(one: Waiting): void {
    const { id, done, isAbandoned } = one;
    const nowMs = this.#clock.nowMs();
    const isApplied = this.#loop.appliedIndex >= one.index;
    if (!this.#lessor.isPrimary) return done(errors.notPrimaryLessor());
    const status = this.#lessor.status(id, nowMs);
    if (status === "unknown" && isApplied) return this.#confirmUnknown(id, done, isAbandoned);
    // The member may have stalled during the wait, and the responses that it reads then may be old.
    if (status === "alive" || status === "checkpointed") return this.renew(id, done, isAbandoned);
    if (status === "unknown" && nowMs >= one.endMs) {
      return done(errors.timeoutWaitAppliedIndex());
    }
    this.#waiting.push(one);
  }
}
