// Expires leases on the leader (lessor.runLoop, EtcdServer.revokeExpiredLeases). Revocations are
// proposed in batches that are small enough to delay a put by at most a few milliseconds. etcd
// instead limits them to a thousand per second.
import {
  encodeLeaseCheckpointRequest,
  encodeLeaseRevokeRequest,
  makeLeaseCheckpoint,
  makeLeaseCheckpointRequest,
  makeLeaseRevokeRequest,
} from "../../../core/proto/index.ts";
import { id64Hex, type Job } from "../../../base/index.ts";
import { EtcdError, errors } from "../../../core/errors/index.ts";
import type { AuthStore } from "../../../core/auth/index.ts";
import { Lessor } from "../../../core/lease/index.ts";
import { drive, type Cancel, type Clock, type Log } from "../../../io/host/index.ts";
import type { LeaseOptions } from "../member-deps.ts";
import { LeaseRenewals } from "./lease-renewals.ts";
import type { RaftLoop, Settled } from "../turn/raft-loop.ts";
import type { RaftLoopDeps } from "../turn/raft-loop-deps.ts";

const intervalMs = 500;
/** If a tick is later than this, the member has stalled, and clients could not renew meanwhile. */
const lateMs = 500;
/**
 * The most revocations that are proposed and not yet applied. More follow when half of them are applied.
 */
const pendingMax = 500;
/** A lost revocation is proposed again after this long. */
const retryMs = 3000;
/** The number of leases whose deadlines are reset in one step after an election. */
const promotedAtOnce = 10_000;
/** The most leases in one checkpoint entry, and the most such entries in one tick (lessor.go). */
const checkpointLeasesMax = 1000;
const checkpointsPerInterval = 10;

const checkpointIntervalMs = 5 * 60_000;

/** The minimum TTL: one and a half election timeouts, in whole ticks (etcdserver.NewServer). */
const leastTicks = ({ electionMs, heartbeatMs }: LeaseOptions): number =>
  Math.floor((3 * Math.floor(electionMs / heartbeatMs)) / 2);

/** Creates a member's lessor from its options. */
export const lessorFor = (options: LeaseOptions): Lessor =>
  new Lessor({
    minTtl: Math.ceil((leastTicks(options) * options.heartbeatMs) / 1000),
    checkpointIntervalMs:
      options.leaseCheckpoint === true
        ? (options.leaseCheckpointIntervalMs ?? checkpointIntervalMs)
        : undefined,
    persistsCheckpoints: options.leaseCheckpointPersist,
  });

/** Called before an expired lease is revoked. The function it returns gets the outcome. */
export type ExpiryObserver = (id: bigint) => (outcome: Settled) => void;

export class LeaseClock {
  observer: ExpiryObserver | undefined;
  /** Handles renewals while this member leads. */
  readonly renewals: LeaseRenewals;
  readonly #lessor: Lessor;
  readonly #loop: RaftLoop;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #auth: AuthStore;
  #cancel: Cancel = () => {};
  #lastMs = 0;
  #pending = 0;
  #isFollowUpDue = false;
  /** True if a revocation has failed since the last tick. No more are proposed until the next one. */
  #isRefused = false;

  constructor(
    lessor: Lessor,
    loop: RaftLoop,
    clock: Clock,
    log: Log,
    auth: AuthStore,
    hold?: RaftLoopDeps["hold"],
  ) {
    this.#lessor = lessor;
    this.#loop = loop;
    this.#clock = clock;
    this.#log = log;
    this.#auth = auth;
    this.renewals = new LeaseRenewals({ lessor, loop, clock, hold });
  }

  start(): void {
    this.#lastMs = this.#clock.nowMs();
    this.#cancel = this.#loop.ticker.every(intervalMs, () => this.#tick());
    this.renewals.start();
  }

  stop(): void {
    this.#cancel();
    this.renewals.stop();
  }

  #tick(): void {
    const nowMs = this.#clock.nowMs();
    const standstillMs = nowMs - this.#lastMs - intervalMs;
    this.#lastMs = nowMs;
    this.#isRefused = false;
    if (standstillMs > lateMs) this.#lessor.excludeStall(standstillMs);
    if (!this.#lessor.isPrimary || this.#loop.isStopped) return;
    if (this.#lessor.isPromoting) drive(this.#clock, this.#promoting());
    if (!this.#lessor.hasDue(nowMs)) return;
    // Another member may lead by now. A linearizable read confirms our leadership first.
    this.#loop.readIndex((error) => {
      if (error !== undefined) return;
      this.#whileLeading(() => {
        this.#revokeExpired();
        this.#checkpoint();
      });
    });
  }

  /**
   * Runs `propose` only if this member still leads the same term. Otherwise its proposals would be
   * forwarded to the next leader, and revoke leases that were renewed there (etcd issue 15247).
   */
  #whileLeading(propose: () => void): void {
    const { term } = this.#loop;
    this.#loop.request((raft) => {
      // After a stall, revoke nothing until the next tick has extended all leases by the stall's
      // length.
      if (this.#clock.nowMs() - this.#lastMs > intervalMs + lateMs) return;
      if (raft.takesProposals && raft.term === term && this.#lessor.isPrimary) propose();
    });
  }

  *#promoting(): Job {
    while (this.#lessor.isPromoting) {
      this.#lessor.promoteMore(promotedAtOnce);
      yield;
    }
  }

  #revokeExpired(): void {
    const capacity = pendingMax - this.#pending;
    if (this.#loop.isStopped || capacity < pendingMax / 2) return;
    for (const ID of this.#lessor.expired(this.#clock.nowMs(), capacity, retryMs)) {
      const request = encodeLeaseRevokeRequest(makeLeaseRevokeRequest({ ID }));
      this.#pending++;
      const observed = this.observer?.(ID);
      const settle = (outcome: Settled): void => {
        observed?.(outcome);
        this.#pending--;
        this.#revoked(ID, outcome);
      };
      // Expiry runs as root, because it must not depend on the permissions for the lease's keys.
      this.#loop.proposeAtOnce("leaseRevoke", request, settle, this.#auth.rootInfo());
    }
  }

  #revoked(id: bigint, outcome: Settled): void {
    if (!(outcome instanceof EtcdError)) this.#loop.meters.leasesExpired++;
    const isFailure = outcome instanceof EtcdError && outcome !== errors.leaseNotFound();
    if (isFailure && !this.#isRefused) {
      this.#isRefused = true;
      this.#log.warn("failed to revoke lease", { "lease-id": id64Hex(id), error: outcome });
    }
    const isHalf = this.#pending <= pendingMax / 2;
    if (!isHalf || this.#isRefused || this.#isFollowUpDue) return;
    this.#isFollowUpDue = true;
    this.#clock.later(() => {
      this.#isFollowUpDue = false;
      this.#whileLeading(() => this.#revokeExpired());
    });
  }

  /** Replicates the remaining time of long leases, so that the next leader continues from there. */
  #checkpoint(): void {
    for (let count = 0; count < checkpointsPerInterval; count++) {
      const due = this.#lessor.checkpointsDue(this.#clock.nowMs(), checkpointLeasesMax);
      if (due.length === 0) return;
      const checkpoints = due.map(({ id: ID, remainingTtl: remainingTTL }) =>
        makeLeaseCheckpoint({ ID, remainingTTL }),
      );
      const request = encodeLeaseCheckpointRequest(makeLeaseCheckpointRequest({ checkpoints }));
      this.#loop.proposeAtOnce("leaseCheckpoint", request, () => {});
    }
  }
}
