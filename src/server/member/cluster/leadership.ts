// Transfers the leadership, on a client's request or before the leader stops
// (EtcdServer.MoveLeader, TryTransferLeadershipOnShutdown).
import { formatDuration, type Id64, id64Hex } from "../../../base/index.ts";
import { type EtcdError, errors } from "../../../core/errors/index.ts";
import type { Cluster } from "../../../core/membership/index.ts";
import type { RawNode } from "../../../core/raft/index.ts";
import type { Clock, Log } from "../../../io/host/index.ts";
import type { RaftLoop } from "../turn/raft-loop.ts";
import type { Peers } from "./peers.ts";

export interface LeadershipDeps {
  readonly loop: RaftLoop;
  readonly raft: RawNode;
  readonly cluster: Cluster;
  readonly peers: Peers | undefined;
  readonly clock: Clock;
  readonly log: Log;
  readonly electionMs: number;
}

export type Moved = (error: EtcdError | undefined) => void;

export class LeadershipTransfer {
  readonly #deps: LeadershipDeps;

  constructor(deps: LeadershipDeps) {
    this.#deps = deps;
  }

  /** Transfers the leadership to a voter. It fails unless this member is the leader. */
  move(transferee: Id64, done: Moved): void {
    const { loop, cluster } = this.#deps;
    if (!loop.isLeader) return done(errors.notLeader());
    const target = cluster.member(transferee);
    if (target === undefined || target.isLearner) return done(errors.badLeaderTransferee());
    const hasMoved = (): boolean => loop.lead === transferee;
    // Raft aborts a transfer after one election timeout, so waiting for two is enough.
    this.#transfer(() => transferee, hasMoved, 2 * this.#deps.electionMs, done);
  }

  /** Transfers leadership before a stop, so that the cluster need not wait for an election timeout. */
  handOver(done: () => void): void {
    const { loop, cluster, peers, log } = this.#deps;
    const fields = {
      "local-member-id": id64Hex(loop.settings.id),
      "current-leader-member-id": id64Hex(loop.lead),
    };
    if (!loop.isLeader) {
      log.info("skipped leadership transfer; local server is not leader", fields);
      return done();
    }
    const voters = cluster.members().filter(({ isLearner }) => !isLearner);
    if (voters.length <= 1) {
      log.info("skipped leadership transfer for single voting member cluster", fields);
      return done();
    }
    const failed = (error: EtcdError): void => {
      const local = { "local-member-id": fields["local-member-id"] };
      log.warn("leadership transfer failed", { ...local, error });
    };
    let transferee = this.#successor();
    if (transferee === undefined) {
      failed(errors.unhealthy());
      return done();
    }
    // Choose again if the successor disconnects, because it may be stopping too.
    const choose = (): Id64 => {
      const isGone = peers!.transport.activeSinceMs(transferee!) === undefined;
      return (transferee = (isGone ? this.#successor() : undefined) ?? transferee!);
    };
    // Wait until the new term has begun, because this member may hold proposals that it must
    // forward.
    const { term } = loop;
    const hasMoved = (): boolean => !loop.isLeader && loop.term > term && loop.hasTermBegun;
    this.#transfer(choose, hasMoved, this.#deps.electionMs, (error) => {
      if (error !== undefined) failed(error);
      done();
    });
  }

  /**
   * Picks the connected voter with the longest log. Ties go to the one that has been connected
   * longest.
   */
  #successor(): Id64 | undefined {
    const { raft, peers } = this.#deps;
    const candidates = [...raft.status().progress].flatMap(([id, { isLearner, match }]) => {
      const sinceMs = id === raft.id ? undefined : peers?.transport.activeSinceMs(id);
      return isLearner || sinceMs === undefined ? [] : [{ id, match, sinceMs }];
    });
    return candidates.toSorted((a, b) => b.match - a.match || a.sinceMs - b.sinceMs)[0]?.id;
  }

  #transfer(choose: () => Id64, hasMoved: () => boolean, waitMsMax: number, done: Moved): void {
    const { loop, clock, log } = this.#deps;
    const startMs = clock.nowMs();
    const oldLead = id64Hex(loop.lead);
    const local = { "local-member-id": id64Hex(loop.settings.id) };
    let asked: Id64 | undefined;
    const { heartbeatMs } = loop.settings;
    let wasLeader = true;
    let polledMs = startMs;
    let waitedMs = 0;
    const poll = (): void => {
      const transferee = choose();
      if (transferee !== asked && loop.isLeader) {
        asked = transferee;
        log.info("leadership transfer starting", {
          ...local,
          "current-leader-member-id": oldLead,
          "transferee-member-id": id64Hex(transferee),
        });
        loop.request((raft) => raft.transferLeader(transferee));
      }
      if (hasMoved()) {
        log.info("leadership transfer finished", {
          ...local,
          "old-leader-member-id": oldLead,
          "new-leader-member-id": id64Hex(loop.lead),
          took: formatDuration(clock.nowMs() - startMs),
        });
        return done(undefined);
      }
      // A stall counts as one tick, because the successor's messages may be waiting to be read.
      const nowMs = clock.nowMs();
      waitedMs += Math.min(nowMs - polledMs, heartbeatMs);
      polledMs = nowMs;
      // The successor has begun its election, which gets the whole time again.
      if (wasLeader && !loop.isLeader) {
        wasLeader = false;
        waitedMs = 0;
      }
      if (loop.isStopped || waitedMs > waitMsMax) return done(errors.timeoutLeaderTransfer());
      clock.after(Math.min(heartbeatMs, 20), poll);
    };
    poll();
  }
}
