// Sends a member's clients away before it stops or is removed (docs/adr/0035-orderly-stop.md).
import { setImmediate as nextRound } from "node:timers/promises";
import type { ByteAccount } from "../../../io/byte-account/index.ts";
import type { GrpcServer } from "../../../io/grpc/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import type { Services } from "../../rpc/index.ts";
import type { Listeners } from "../listen/listeners.ts";

/** The grace period for running calls, and the extra time for writes that Raft has not answered by then. */
const graceMs = 1000;
const writeGraceMs = 1000;
/** A transfer that moves may go on until the request timeout, as in etcd. It is looked at this often. */
const pollMs = 250;
/** A transfer of HTTP/1 that has not moved for this long is given up. */
const gapMs = 2000;
/**
 * More connections than this are a crowd, which is sent away in steps. A client that gets a GOAWAY dials again and again, and
 * thousands that did so in step would all meet the restarted member at once. Their streams go on until the last GOAWAY. Then
 * those end in steps too: opening all at once could stall the other members until leases expire.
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
}

export class ClientDrain {
  readonly #parts: Parts;
  #drained: Promise<void> | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  get hasCrowd(): boolean {
    return this.#parts.grpc.stats.openConnections > atOnceMax;
  }

  /**
   * Turns the member unready, and tells clients to go elsewhere. Resolves when their calls and the clean-up
   * of those have ended, or after the grace period and any transfer that moves. Calls that are left go on until `close`.
   */
  begin(reason: string, { isRemoval = false } = {}): Promise<void> {
    return (this.#drained ??= new Promise((resolve) => {
      const { member, served, grpc, clients } = this.#parts;
      member.unreadyReason = reason;
      served.health.shutdown();
      const closed = clients.drain();
      // A removed member does not return. The clients of the only member have nowhere to go, so it should be quick.
      const isQuick = isRemoval || member.cluster.members().length <= 1;
      const drainAll = (): void => {
        served.openCalls.drain();
        this.#afterGrace(() => {
          member.clock.after(member.loop.pendingProposals > 0 ? writeGraceMs : 0, resolve);
        });
        const left = Promise.all([closed, grpc.drain(Infinity)]);
        void left.then(() => served.openCalls.afterScripts(resolve));
      };
      if (isQuick || !this.hasCrowd) drainAll();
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
    const { member, grpc, account } = this.#parts;
    const { clock } = member;
    const startMs = clock.nowMs();
    let [progress, movedMs] = [account.progress, -Infinity];
    const poll = (): void => {
      const [nowMs, before] = [clock.nowMs(), progress];
      progress = account.progress;
      if (progress !== before && progress > 0) movedMs = nowMs;
      const isMoving = grpc.isTransferring() || nowMs - movedMs < gapMs;
      const limitMs = isMoving ? member.loop.settings.requestTimeoutMs : graceMs;
      if (nowMs - startMs >= limitMs) done();
      else clock.after(Math.min(pollMs, startMs + limitMs - nowMs), poll);
    };
    poll();
  }

  /** Call this when Raft has stopped. It sends the last answers, and closes the connections. */
  async close(): Promise<void> {
    const { served, grpc, clients } = this.#parts;
    served.openCalls.close();
    await grpc.drain(0);
    await nextRound();
    await clients.close();
  }
}
