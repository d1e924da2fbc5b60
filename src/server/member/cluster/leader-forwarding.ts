// Forwards a request to the leader's peer port, and retries until the leader responds or the
// request times out (the loops in EtcdServer.LeaseRenew, LeaseTimeToLive and PromoteMember).
import { type EtcdError, errors } from "../../../core/errors/index.ts";
import type { Cluster } from "../../../core/membership/index.ts";
import type { Clock } from "../../../io/host/index.ts";
import type { AskPeer, PeerAnswer, PeerQuestion } from "../../../io/rafthttp/index.ts";
import type { RaftLoop } from "../turn/raft-loop.ts";

export interface LeaderForwardingDeps {
  readonly loop: RaftLoop;
  readonly cluster: Cluster;
  readonly clock: Clock;
  readonly ask: AskPeer;
}

/** A request for the leader. `path` is appended to each of its peer URLs. */
export type LeaderQuestion = Omit<PeerQuestion, "url" | "timeoutMs"> & { readonly path: string };

const pauseMs = 50;

export class LeaderForwarding {
  readonly #deps: LeaderForwardingDeps;

  constructor(deps: LeaderForwardingDeps) {
    this.#deps = deps;
  }

  get term(): number {
    return this.#deps.loop.term;
  }

  /**
   * Sends the request to the leader, and repeats it until `read` accepts a response by returning an
   * outcome. If `isAbandoned` returns true, the caller has left, and `done` is not called.
   */
  ask<Outcome>(
    question: LeaderQuestion,
    read: (answer: PeerAnswer) => Outcome | undefined,
    done: (outcome: Outcome | EtcdError) => void,
    isAbandoned: () => boolean = () => false,
  ): void {
    const { loop, cluster, clock, ask } = this.#deps;
    const endMs = clock.nowMs() + loop.settings.requestTimeoutMs;
    const round = (): void => {
      if (isAbandoned()) return;
      if (loop.isStopped) return done(errors.stopped());
      const leader = cluster.member(loop.lead);
      if (clock.nowMs() >= endMs) {
        return done(leader === undefined ? errors.noLeader() : errors.timeout());
      }
      if (leader === undefined) {
        clock.after(pauseMs, round);
        return;
      }
      next(leader.peerUrls, 0);
    };
    const next = (urls: readonly string[], at: number): void => {
      const base = urls[at];
      if (base === undefined) {
        clock.after(pauseMs, round);
        return;
      }
      const { path, ...rest } = question;
      const { lead } = loop;
      const timeoutMs = Math.max(1, endMs - clock.nowMs());
      const cancelAsking = ask({ ...rest, url: base + path, timeoutMs }, (answer) => {
        cancelPoll();
        const outcome = answer instanceof Error ? undefined : read(answer);
        if (outcome === undefined) next(urls, at + 1);
        else if (!isAbandoned()) done(outcome);
      });
      // Abandon this attempt only if the leader changes or has another URL to try. A leader that is
      // merely slow is not sent the request twice.
      const nextUrlMs = at + 1 === urls.length ? Infinity : clock.nowMs() + attemptMs;
      const poll = (): void => {
        const isSame = loop.lead === lead && !loop.isStopped;
        if (isSame && clock.nowMs() < nextUrlMs && !isAbandoned()) {
          cancelPoll = clock.after(pollMs, poll);
          return;
        }
        cancelAsking();
        if (isSame) next(urls, at + 1);
        else round();
      };
      let cancelPoll = clock.after(pollMs, poll);
    };
    round();
  }
}

/** How long one of the leader's URLs is tried before the next. */
const attemptMs = 2000;
/**
 * How often an attempt checks for a leader change. It is short, because a former leader may be
 * stopping or gone, and all of a follower's renewals are waiting meanwhile.
 */
const pollMs = 200;

/** Returns undefined for a member that has no network to its peers. */
export const forwardingOf = (
  { loop, cluster, clock }: Omit<LeaderForwardingDeps, "ask">,
  ask: AskPeer | undefined,
): LeaderForwarding | undefined =>
  ask === undefined ? undefined : new LeaderForwarding({ loop, cluster, clock, ask });
