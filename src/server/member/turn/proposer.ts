// Creates this member's proposals, encodes them as Raft entries, and fails those that time out.
import type { AuthInfo } from "../../../core/auth/index.ts";
import { EtcdError, errors } from "../../../core/errors/index.ts";
import {
  type ConfChange,
  encodeConfChange,
  encodeInternalRaftRequest,
  makeInternalRaftRequest,
  makeRequestHeader,
} from "../../../core/proto/index.ts";
import { assert, type Job } from "../../../base/index.ts";
import { EntryType } from "../../../core/raft/index.ts";
import { drive } from "../../../io/host/index.ts";
import type { FlowControl } from "./flow-control.ts";
import type { FreezeDetector } from "./freeze-detector.ts";
import type { MemberMeters } from "./meters.ts";
import type { OpenProposals } from "./open-proposals.ts";
import type { Owner, OwningCall } from "./owner.ts";
import {
  lateWriteMs,
  Proposal,
  type ProposalHost,
  type ProposalKind,
  type ProposalState,
} from "./proposal.ts";
import type { RaftLoopDeps, Settled } from "./raft-loop-deps.ts";
import type { RequestIds } from "./request-ids.ts";

/**
 * If a request arrives on a connection that is already closed, Node delivers the request first, and
 * reports the close up to this many iterations of the event loop later. On an idle member, those
 * take only microseconds.
 */
const hangUpIterations = 4;

interface ProposerDeps extends Pick<RaftLoopDeps, "raft" | "settings" | "clock" | "timeoutError"> {
  readonly open: OpenProposals;
  readonly flow: FlowControl;
  readonly freezes: FreezeDetector;
  readonly ids: RequestIds;
  readonly meters: MemberMeters;
  readonly takesRequests: () => boolean;
  readonly lacksLeader: () => boolean;
  readonly wake: () => void;
}

export class Proposer implements ProposalHost {
  readonly #deps: ProposerDeps;

  constructor(deps: ProposerDeps) {
    this.#deps = deps;
  }

  /**
   * Creates a proposal, which the caller must then submit or finish. `settle` is called exactly
   * once: after the entry is applied on this member, or with a rejection or timeout.
   */
  open(owner: Owner, kind: ProposalKind, settle: (outcome: Settled) => void): Proposal {
    const { ids, clock, settings, open } = this.#deps;
    const proposal = new Proposal(
      this,
      { kind, suffix: ids.nextSuffix(), sinceMs: clock.nowMs() },
      settle,
    );
    proposal.isUrgent =
      kind === "leaseRevoke"
        ? settings.prioritizesRevokes === true
        : kind === "alarm" || kind === "confChange";
    open.add(proposal);
    if (owner !== "upkeep") this.#tie(proposal, owner);
    return proposal;
  }

  /** Ties the proposal's lifetime to its call, by the rules in `owner.ts`. */
  #tie(proposal: Proposal, call: OwningCall): void {
    const { raft, lacksLeader, freezes } = this.#deps;
    const lateMs = proposal.sinceMs + lateWriteMs;
    proposal.purpose = call.purpose;
    if (call.ended) return proposal.abandon({ untilMs: -Infinity, term: raft.term });
    if (call.purpose === "cleanUp" || call.purpose === "safeCleanUp") {
      // If it were queued, the client's next call could overtake it.
      proposal.isUrgent = true;
      if (call.purpose === "safeCleanUp") return;
      return proposal.abandon({ untilMs: lacksLeader() ? -Infinity : lateMs, term: raft.term });
    }
    // Lock and Election writes always need a live client, because a late one could give a lock two
    // holders, even after a freeze that is too short to detect.
    proposal.needsLiveClient = freezes.mayBeOld(proposal.sinceMs) || call.purpose !== undefined;
    call.onEnd((_status, reason) => {
      if (reason === undefined) return;
      let untilMs = -Infinity;
      if (!proposal.needsLiveClient) {
        if (proposal.kind === "leaseRevoke") untilMs = Infinity;
        else if (reason === "connection") untilMs = Math.min(lateMs, call.deadlineMs ?? Infinity);
      }
      proposal.abandon({ untilMs, term: raft.term });
      if (untilMs === -Infinity || lacksLeader()) proposal.drop();
    });
  }

  /**
   * Encodes the entry and queues it for Raft. `request` is copied. `info` identifies the user while
   * auth is on.
   */
  submit(proposal: Proposal, request: Uint8Array, info?: AuthInfo): void {
    const { ids, settings, flow } = this.#deps;
    const { kind, suffix } = proposal;
    assert(kind !== "confChange", "a change of the configuration has an entry type of its own");
    const header = makeRequestHeader({ ID: ids.whole(suffix) });
    if (info !== undefined) {
      header.username = info.username;
      header.authRevision = info.revision;
    }
    const data = encodeInternalRaftRequest(
      makeInternalRaftRequest({ header, request: { case: kind, value: request } }),
    );
    if (data.length > settings.maxRequestBytes) proposal.finish(errors.requestTooLarge());
    else if (!flow.own.fits(data.length)) proposal.finish(errors.requestTooManyRequests());
    else this.#enqueue(proposal, EntryType.EntryNormal, data);
  }

  /** Like `submit`, for a configuration change. It sets the change's request ID. */
  submitConfChange(proposal: Proposal, change: ConfChange): void {
    const data = encodeConfChange({ ...change, id: this.#deps.ids.whole(proposal.suffix) });
    this.#enqueue(proposal, EntryType.EntryConfChange, data);
  }

  /** Fails the proposals that have timed out, and drops abandoned ones that are no longer wanted. */
  expire(): void {
    const { open, clock, settings, meters, flow, raft, lacksLeader, timeoutError } = this.#deps;
    const nowMs = clock.nowMs();
    const now = { nowMs, term: raft.term };
    for (const proposal of open.all()) {
      // A client that has left during an outage may have written elsewhere since.
      if (proposal.isAbandoned && (!proposal.isWanted(now) || lacksLeader())) proposal.drop();
      if (proposal.state === "finished" || nowMs - proposal.sinceMs < settings.requestTimeoutMs)
        continue;
      meters.proposalsFailed++;
      // Without a leader, etcd's Propose blocks and returns the error of its context.
      const isBlocked = proposal.isBeforeRaft && !flow.hasLeader;
      proposal.finish(
        isBlocked ? errors.contextDeadlineExceeded() : timeoutError(proposal.sinceMs),
      );
    }
  }

  finished({ kind, sinceMs }: Proposal, from: ProposalState, outcome: Settled): void {
    const { open, flow, meters, clock } = this.#deps;
    open.countFinished();
    if (from === "waiting") flow.own.noteFinished();
    if (kind === "confChange") return;
    meters.requestSeconds.observe(
      kind,
      !(outcome instanceof EtcdError),
      (clock.nowMs() - sinceMs) / 1000,
    );
  }

  #enqueue(proposal: Proposal, type: EntryType, data: Uint8Array): void {
    if (!proposal.needsLiveClient) return this.#enqueueNow(proposal, type, data);
    drive(this.#deps.clock, this.#enqueueAfterHangUps(proposal, type, data));
  }

  *#enqueueAfterHangUps(proposal: Proposal, type: EntryType, data: Uint8Array): Job {
    for (let left = hangUpIterations; left > 0; left--) yield;
    this.#enqueueNow(proposal, type, data);
  }

  #enqueueNow(proposal: Proposal, type: EntryType, data: Uint8Array): void {
    const { takesRequests, flow, wake } = this.#deps;
    if (!takesRequests()) proposal.finish(errors.stopped());
    if (proposal.state === "finished") return;
    proposal.wait(type, data);
    flow.own.add(proposal);
    wake();
  }
}
