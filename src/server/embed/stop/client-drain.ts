// Drains a member's clients before it stops or is removed (docs/adr/0035-orderly-stop.md).
import { setImmediate as nextRound } from "node:timers/promises";
import type { ByteAccount } from "../../../io/byte-account/index.ts";
import type { GrpcServer } from "../../../io/grpc/index.ts";
import type { StarvationMonitor } from "../../../io/host/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import type { Services } from "../../rpc/index.ts";
import type { Listeners } from "../listen/listeners.ts";

/**
 * The grace period for running calls, and the extra time for writes that Raft has not completed by
 * then.
 */
const graceMs = 1000;
const writeGraceMs = 1000;
/**
 * As in etcd, a large transfer that is making progress may continue until the request timeout. It
 * is polled this often.
 */
const pollMs = 250;
/** An HTTP/1 transfer that has made no progress for this long is abandoned. */
const gapMs = 2000;
/**
 * More connections than this are drained in steps. A client that gets a GOAWAY keeps redialling,
 * and thousands that did so in lockstep would all hit the restarted member at once.
 *
 * Their streams stay open until the last GOAWAY has been sent, and are then closed in steps too.
 * Reopening them all at once could stall the other members until leases expire.
 */
const atOnceMax = 500;
const stepSizeMin = 50;
const goawayPace: Pace = { stepMs: 100, stepsMax: 60 };
const streamPace: Pace = { stepMs: 50, stepsMax: 20 };

interface Pace {
  readonly stepMs: number;
  readonly stepsMax: number;
}

interface Parts {
  readonly member: EtcdMember;
  readonly served: Services;
  readonly grpc: GrpcServer;
  readonly clients: Listeners;
  readonly account: Pick<ByteAccount, "progress">;
  readonly thread: Pick<StarvationMonitor, "isStarved">;
}

export class ClientDrain {
  readonly #parts: Parts;
  #drained: Promise<void> | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  get hasManyConnections(): boolean {
    return this.#parts.grpc.stats.openConnections > atOnceMax;
  }

  get #canRenew(): boolean {
    return this.#parts.member.loop.lead !== 0n;
  }

  /**
   * Marks the member as not ready, and tells clients to use another one. Resolves when their calls
   * have finished and been cleaned up, or else after the grace period and any transfer that is
   * still making progress. Remaining calls continue until `close`.
   */
  begin(reason: string, { isFinal = false } = {}): Promise<void> {
    return (this.#drained ??= new Promise((resolve) => {
      const { member, served, grpc, clients, thread } = this.#parts;
      member.unreadyReason = reason;
      served.health.shutdown();
      const closed = clients.drain();
      // Drain without steps if the member will not return, as after its removal. Do the same for
      // the only member, whose clients have nowhere else to go.
      const isQuick = isFinal || member.cluster.members().length <= 1;
      const drainAll = (): void => {
        // On starved members a failover takes seconds, which only a lease that was just renewed can spare.
        served.openCalls.drain({ afterRenewal: !isQuick && this.#canRenew && thread.isStarved });
        this.#afterGrace(() => {
          member.clock.after(member.loop.pendingProposals > 0 ? writeGraceMs : 0, resolve);
        });
        const left = Promise.all([closed, grpc.drain(Infinity)]);
        void left.then(() => served.openCalls.afterScripts(resolve));
      };
      if (isQuick || !this.hasManyConnections) drainAll();
      else this.#drainCrowd(drainAll);
    }));
  }

  #drainCrowd(done: () => void): void {
    const { grpc, served } = this.#parts;
    this.#inSteps(grpc, grpc.stats.openConnections, goawayPace, () =>
      this.#inSteps(served.openCalls, served.openCalls.count(), streamPace, done),
    );
  }

  #inSteps(
    target: Pick<GrpcServer, "drainSome">,
    total: number,
    pace: Pace,
    done: () => void,
  ): void {
    const count = Math.max(stepSizeMin, Math.ceil(total / pace.stepsMax));
    const step = (left: number): void => {
      if (left <= 0) return done();
      target.drainSome(count);
      this.#parts.member.clock.after(pace.stepMs, () => step(left - count));
    };
    step(total);
  }

  #afterGrace(done: () => void): void {
    const { member, served, grpc, account } = this.#parts;
    const { clock } = member;
    const startMs = clock.nowMs();
    let [progress, movedMs] = [account.progress, -Infinity];
    const poll = (): void => {
      const [nowMs, before] = [clock.nowMs(), progress];
      progress = account.progress;
      if (progress !== before && progress > 0) movedMs = nowMs;
      const isMoving = grpc.isTransferring() || nowMs - movedMs < gapMs;
      const isExtended = isMoving || (this.#canRenew && served.openCalls.awaitsRenewals);
      const limitMs = isExtended ? member.loop.settings.requestTimeoutMs : graceMs;
      if (nowMs - startMs >= limitMs) done();
      else clock.after(Math.min(pollMs, startMs + limitMs - nowMs), poll);
    };
    poll();
  }

  /** Call this when Raft has stopped. It sends the last responses, and closes the connections. */
  async close(): Promise<void> {
    const { served, grpc, clients } = this.#parts;
    served.openCalls.close();
    await grpc.drain(0);
    await nextRound();
    await clients.close();
  }
}
