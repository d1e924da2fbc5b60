// Shortens a newly started member's first election timeout, by fast-forwarding its ticks once it is
// connected to its peers (EtcdServer.adjustTicks, --initial-election-tick-advance).
import { type Id64, id64Hex } from "../../../base/index.ts";
import type { Member as ClusterMember } from "../../../core/membership/index.ts";
import type { Cancel, Clock, Log } from "../../../io/host/index.ts";
import type { RaftLoop } from "../turn/raft-loop.ts";
import type { Peers } from "./peers.ts";

export interface ElectionAdvanceDeps {
  readonly memberId: Id64;
  readonly loop: RaftLoop;
  readonly clock: Clock;
  readonly log: Log;
  readonly electionTicks: number;
  readonly heartbeatMs: number;
  /** --initial-election-tick-advance. */
  readonly isWanted: boolean;
}

const intervalMs = 50;
const waitMsMax = 5000;

export class ElectionAdvance {
  readonly #deps: ElectionAdvanceDeps;
  #cancel: Cancel = () => {};

  constructor(deps: ElectionAdvanceDeps) {
    this.#deps = deps;
  }

  start(peers: Peers, members: readonly ClusterMember[]): void {
    const { log, electionTicks, isWanted } = this.#deps;
    // A single member starts its term at once anyway.
    if (members.length === 1) return;
    if (!isWanted) {
      log.info("skipping initial election tick advance", { "election-ticks": electionTicks });
      return;
    }
    log.info("starting initial election tick advance", { "election-ticks": electionTicks });
    this.#poll(peers, waitMsMax / intervalMs);
  }

  stop(): void {
    this.#cancel();
  }

  #poll(peers: Peers, left: number): void {
    if (left === 0) return;
    this.#cancel = this.#deps.clock.after(intervalMs, () => {
      const active = peers.transport.activePeers();
      if (active > 1) this.#advance(active);
      else this.#poll(peers, left - 1);
    });
  }

  #advance(active: number): void {
    const { loop, memberId, log, electionTicks, heartbeatMs } = this.#deps;
    const ticks = electionTicks - 2;
    log.info("initialized peer connections; fast-forwarding election ticks", {
      "local-member-id": id64Hex(memberId),
      "forward-ticks": ticks,
      "forward-duration": `${(ticks * heartbeatMs) / 1000}s`,
      "election-ticks": electionTicks,
      "election-timeout": `${(electionTicks * heartbeatMs) / 1000}s`,
      "active-remote-members": active,
    });
    loop.request((raft) => {
      for (let left = ticks; left > 0; left--) raft.tick();
    });
  }
}
