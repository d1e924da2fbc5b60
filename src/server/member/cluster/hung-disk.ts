// Transfers the leadership away from a member whose disk hangs.
//
// In that situation, etcd's leader stops sending heartbeats, and is replaced by an election. Ours
// keeps replicating but applies nothing, so leases would neither expire nor become renewable. It
// therefore hands over to the follower with the longest log.
import type { Id64 } from "../../../base/index.ts";
import type { RawNode } from "../../../core/raft/index.ts";
import type { Clock, Log } from "../../../io/host/index.ts";
import type { LeadershipTransfer } from "./leadership.ts";

export interface HungDiskDeps {
  readonly memberId: Id64;
  readonly raft: Pick<RawNode, "status">;
  readonly leadership: Pick<LeadershipTransfer, "move">;
  readonly clock: Clock;
  readonly log: Log;
  readonly electionMs: number;
}

export class HungDisk {
  readonly #deps: HungDiskDeps;
  /**
   * The last index that our log has synced. `#sinceMs` is when it last advanced, or last covered
   * all committed entries.
   */
  #written = 0;
  #sinceMs = 0;

  constructor(deps: HungDiskDeps) {
    this.#deps = deps;
  }

  /** Must be called twice per election timeout. */
  check(): void {
    const { memberId, raft, leadership, clock, log, electionMs } = this.#deps;
    const { progress, hardState } = raft.status();
    // A leader's own `match` is the last index that its log has synced. A follower has no progress,
    // and so never counts as hung.
    const written = progress.get(memberId)?.match ?? hardState.commit;
    const nowMs = clock.nowMs();
    if (written !== this.#written || written >= hardState.commit) {
      this.#written = written;
      this.#sinceMs = nowMs;
    }
    if (nowMs - this.#sinceMs < 2 * electionMs) return;
    this.#sinceMs = nowMs;
    const voters = [...progress].filter(([id, { isLearner }]) => id !== memberId && !isLearner);
    const [successor] = voters.toSorted(([, one], [, other]) => other.match - one.match)[0] ?? [];
    if (successor === undefined) return;
    log.warn("the write-ahead log's disk is not responding; transferring leadership");
    leadership.move(successor, (error) => {
      if (error !== undefined) log.warn("leadership transfer failed", { error });
    });
  }
}
