// Renewals on the primary lessor (EtcdServer.LeaseRenew and lessor.Renew). A renewal changes nothing that
// other members hold, so it is answered at once when the lease is here and this member surely leads.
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

/** A member that missed this many heartbeats may have lost the lead without knowing. */
const missedHeartbeatsMax = 3;
/** How long to wait for a lease that may be granted but not yet applied here (applyTimeout). */
export const applyTimeoutMs = 1000;

interface Waiting {
  readonly id: Id64;
  readonly done: Renewed;
  readonly isOver: () => boolean;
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
  /** The member stalled, and no read has shown since that it leads. */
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
      if (this.#waiting.length > 0) this.#pollWaiting();
    });
  }

  stop(): void {
    this.#cancel();
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { done } of waiting) done(errors.stopped());
  }

  /**
   * Renews. `done` is called with `notPrimaryLessor` when another member is to be asked. `isOver`
   * says that nobody waits for the answer any more; `done` may then never be called.
   */
  renew(id: Id64, done: Renewed, isOver: () => boolean): void {
    if (!this.#lessor.isPrimary) return done(errors.notPrimaryLessor());
    this.#poll();
    if (!this.#isDoubtful) return this.#renewHere(id, done, isOver);
    this.#confirmLead((error) => (error ? done(error) : this.#renewHere(id, done, isOver)));
  }

  /**
   * Renews a follower's batch. `done` gets the new TTLs, with 0 for a lease that must be renewed singly. What
   * concerns all of them is settled once: single requests for a whole batch would swamp a leader that is already slow.
   */
  renewBatch(ids: readonly Id64[], done: (outcome: readonly number[] | EtcdError) => void): void {
    if (!this.#lessor.isPrimary) return done(errors.notPrimaryLessor());
    this.#poll();
    const ttls = (): number[] => ids.map((id) => this.#extend(id));
    if (!this.#isDoubtful) {
      // Even without a quorum, so that the leases do not expire while the answer waits.
      const extended = ttls();
      if (this.#loop.hasRecentQuorum) return done(extended);
    }
    this.#confirmLead((error) => {
      const leads = error === undefined && this.#lessor.isPrimary && this.#loop.hasRecentQuorum;
      done(leads ? ttls() : errors.notPrimaryLessor());
    });
  }

  #confirmLead(done: (error?: EtcdError) => void): void {
    // Behind a failpoint, etcd's raft still learns of a new leader. Ours hears nothing, so it must not wait.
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

  #renewHere(id: Id64, done: Renewed, isOver: () => boolean): void {
    const nowMs = this.#clock.nowMs();
    if (!this.#lessor.isPrimary) return done(errors.notPrimaryLessor());
    switch (this.#lessor.status(id, nowMs)) {
      case "alive": {
        const ttl = this.#lessor.renew(id, nowMs)?.ttl ?? 0;
        if (this.#loop.hasRecentQuorum) return done(ttl);
        // Another member may lead, and its leases cover only one election timeout of our renewals. The
        // lease is extended here all the same, so that it does not expire while the answer waits.
        this.#waiting.push({ id, done, isOver, index: 0, endMs: nowMs });
        return;
      }
      case "checkpointed":
        return this.#clearCheckpoint(id, done);
      case "expired":
      case "unknown": {
        const { appliedIndex, committedIndex: index } = this.#loop;
        if (!this.#lessor.has(id) && appliedIndex >= index)
          return this.#confirmUnknown(id, done, isOver);
        this.#waiting.push({ id, done, isOver, index, endMs: nowMs + applyTimeoutMs });
      }
    }
  }

  /** A leader that was elected early may have granted the lease, and its client would give it up. */
  #confirmUnknown(id: Id64, done: Renewed, isOver: () => boolean): void {
    this.#loop.readIndex((error) => {
      if (error !== undefined) done(errors.notPrimaryLessor());
      else if (this.#lessor.has(id)) this.#renewHere(id, done, isOver);
      else done(0);
    });
  }

  /** The next leader must not resume from a checkpoint older than this renewal. */
  #clearCheckpoint(id: Id64, done: Renewed): void {
    const checkpoints = [makeLeaseCheckpoint({ ID: id, remainingTTL: 0 })];
    const request = encodeLeaseCheckpointRequest(makeLeaseCheckpointRequest({ checkpoints }));
    this.#loop.propose("upkeep", "leaseCheckpoint", request, (outcome) => {
      if (outcome instanceof EtcdError) return done(outcome);
      if (!this.#lessor.isPrimary) return done(errors.notPrimaryLessor());
      done(this.#lessor.renew(id, this.#clock.nowMs())?.ttl ?? 0);
    });
  }

  /** Notes that the member stalled, whether a timer or a request wakes it. */
  #poll(): void {
    const missed = (this.#clock.nowMs() - this.#lastMs) / this.#loop.settings.heartbeatMs;
    if (missed > missedHeartbeatsMax) this.#isDoubtful = true;
  }

  /** Checks the waiting renewals. That of an expired lease waits for the revocation or a new leader. */
  #pollWaiting(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const one of waiting) if (!one.isOver()) this.#check(one);
  }

  #check(one: Waiting): void {
    const { id, done, isOver } = one;
    const nowMs = this.#clock.nowMs();
    const isApplied = this.#loop.appliedIndex >= one.index;
    if (!this.#lessor.isPrimary) return done(errors.notPrimaryLessor());
    const status = this.#lessor.status(id, nowMs);
    if (status === "unknown" && isApplied) return this.#confirmUnknown(id, done, isOver);
    if (status === "alive" || status === "checkpointed") {
      return this.#renewHere(id, done, isOver);
    }
    if (status === "unknown" && nowMs >= one.endMs) {
      return done(errors.timeoutWaitAppliedIndex());
    }
    this.#waiting.push(one);
  }
}
