// A member's background work for its cluster: leadership, membership, versions and consistency checks.
import { dropSpareBuffers } from "../../core/mvcc/index.ts";
import type { Member as ClusterMember } from "../../core/membership/index.ts";
import { CorruptionDuty } from "./upkeep/corruption-duty.ts";
import { ElectionAdvance } from "./cluster/election-advance.ts";
import { HungDisk } from "./cluster/hung-disk.ts";
import type { Cancel } from "../../io/host/index.ts";
import type { Sha1 } from "../../io/initial-cluster/index.ts";
import { forwardingOf } from "./cluster/leader-forwarding.ts";
import { LeadershipTransfer } from "./cluster/leadership.ts";
import { LostLeader } from "./cluster/lost-leader.ts";
import { MembershipChanges } from "./cluster/membership-changes.ts";
import { PromotionForwarding } from "./cluster/promotion-forwarding.ts";
import type { MemberState } from "./member-state.ts";
import type { MemberDeps } from "./member-deps.ts";
import { VersionMonitor } from "./cluster/version-monitor.ts";

const versionIntervalMs = 4000;
const downgradeIntervalMs = 5000;
const checkpointIntervalMs = 5000;
/**
 * A cached page is dropped after it has been unused for one or two of these intervals. After a
 * burst, that is early enough for the garbage collection that V8 runs in an idle process to free
 * it.
 */
const trimIntervalMs = 5000;

export class ClusterDuties {
  readonly leadership: LeadershipTransfer;
  readonly membership: MembershipChanges;
  readonly versions: VersionMonitor;
  readonly corruption: CorruptionDuty;
  readonly lostLeader: LostLeader;
  readonly #advance: ElectionAdvance;
  readonly #hungDisk: HungDisk;
  readonly #state: MemberState;
  #cancels: Cancel[] = [];

  constructor(state: MemberState, deps: Pick<MemberDeps, "ask" | "sha1">) {
    const { ask, sha1 = noSha1 } = deps;
    this.#state = state;
    const { loop, memberId, cluster, peers, raft, clock, log, options } = state;
    const { electionMs, heartbeatMs, serverVersion, strictReconfigCheck = true } = options;
    const forwarding = forwardingOf(state, ask);
    const { preVote } = options;
    this.lostLeader = new LostLeader({ loop, raft, clock, log, electionMs, heartbeatMs, preVote });
    this.leadership = new LeadershipTransfer({
      loop,
      raft,
      cluster,
      peers,
      clock,
      log,
      electionMs,
    });
    const { leadership } = this;
    this.#hungDisk = new HungDisk({ memberId, raft, leadership, clock, log, electionMs });
    const promotions =
      forwarding === undefined ? undefined : new PromotionForwarding(forwarding, state);
    const shared = { loop, cluster, clock, log };
    this.membership = new MembershipChanges({
      ...shared,
      raft,
      peers,
      promotions,
      strictReconfigCheck,
      sha1,
    });
    this.versions = new VersionMonitor({
      ...shared,
      memberId,
      ask,
      serverVersion,
      holdsClusterVersion: options.holdsClusterVersion === true,
      downgrade: () => state.downgradeInfo(),
    });
    this.corruption = new CorruptionDuty(state, options, ask);
    this.#advance = new ElectionAdvance({
      ...shared,
      memberId,
      electionTicks: Math.trunc(electionMs / heartbeatMs),
      heartbeatMs,
      isWanted: options.initialElectionTickAdvance !== false,
    });
  }

  start(members: readonly ClusterMember[]): void {
    const { peers, loop, options, log } = this.#state;
    const held = this.versions.heldVersion;
    if (held !== undefined) {
      log.warn("holding the cluster version until `quorate migrate confirm`", {
        "cluster-version": held,
      });
    }
    if (peers !== undefined) this.#advance.start(peers, members);
    this.corruption.start();
    this.#cancels = [
      loop.ticker.every(versionIntervalMs, () => this.versions.check()),
      loop.ticker.every(downgradeIntervalMs, () => this.versions.cancelDowngradeWhenDone()),
      loop.ticker.every(checkpointIntervalMs, () => this.#state.database.checkpoints.consider()),
      loop.ticker.every(options.electionMs / 2, () => this.#hungDisk.check()),
      loop.ticker.every(trimIntervalMs, () => this.#trimCaches()),
    ];
  }

  #trimCaches(): void {
    this.#state.backend.durable.trimCaches();
    dropSpareBuffers();
  }

  stop(): void {
    for (const cancel of this.#cancels) cancel();
    this.corruption.stop();
    this.#state.database.checkpoints.stop();
    this.#advance.stop();
  }
}

const noSha1: Sha1 = () => {
  throw new Error("no SHA-1 implementation was provided to this member");
};
