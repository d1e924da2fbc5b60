// Checks and proposes membership changes (EtcdServer.AddMember and related methods).
import { encodeUtf8, enumName, type Id64, id64Hex } from "../../../base/index.ts";
import { Code, EtcdError, errors } from "../../../core/errors/index.ts";
import {
  type Cluster,
  encodeConfChangeContext,
  type Member,
  quorumOf,
} from "../../../core/membership/index.ts";
import { type ConfChange, makeConfChange } from "../../../core/proto/index.ts";
import { ConfChangeType, type RawNode } from "../../../core/raft/index.ts";
import type { Clock, Log } from "../../../io/host/index.ts";
import type { Owner } from "../turn/owner.ts";
import type { RaftLoop } from "../turn/raft-loop.ts";
import type { Peers } from "./peers.ts";
import type { PromotionForwarding } from "./promotion-forwarding.ts";

export interface MembershipChangesDeps {
  readonly loop: RaftLoop;
  readonly raft: RawNode;
  readonly cluster: Cluster;
  readonly peers: Peers | undefined;
  readonly promotions: PromotionForwarding | undefined;
  readonly clock: Clock;
  readonly log: Log;
  readonly strictReconfigCheck: boolean;
  readonly sha1: (bytes: Uint8Array) => Uint8Array;
}

/** Receives the members after the change, or the reason why it failed. */
export type Changed = (outcome: readonly Member[] | EtcdError) => void;

/** A change that a client asks for. */
export type ChangeRequest =
  | { readonly kind: "add"; readonly isLearner: boolean }
  | { readonly kind: "remove"; readonly id: Id64 }
  | { readonly kind: "promote"; readonly id: Id64 }
  | { readonly kind: "update"; readonly id: Id64; readonly peerUrls: readonly string[] };

/** Returns the reason to reject a change, or undefined to allow it. */
type Vetter = (request: ChangeRequest) => string | undefined;

/**
 * A member counts as healthy only after it has been connected this long
 * (etcdserver.HealthInterval).
 */
const healthIntervalMs = 5000;
/** The fraction of the leader's log that a learner must have to be promoted. */
const readyShare = 0.9;

export class MembershipChanges {
  /** Learners promoted through this member; failures by their reason. */
  readonly promotionCounts = { succeeded: 0, failed: new Map<string, number>() };
  readonly #deps: MembershipChangesDeps;
  #vetter: Vetter | undefined;

  constructor(deps: MembershipChangesDeps) {
    this.#deps = deps;
  }

  vetWith(vetter: Vetter): void {
    this.#vetter = vetter;
  }

  /** Throws if the registered vetter, such as the autopilot, rejects a client's change. */
  vet(request: ChangeRequest): void {
    const reason = this.#vetter?.(request);
    if (reason === undefined) return;
    const error = new EtcdError(Code.FailedPrecondition, `quorate: ${reason}`);
    throw this.#refuse(`rejecting member ${request.kind} request`, {}, error);
  }

  /**
   * Adds a member. `peerUrls` must be sorted, because its ID is a hash of them and the current
   * time.
   */
  add(
    owner: Owner,
    peerUrls: readonly string[],
    { isLearner }: { isLearner: boolean },
    done: (outcome: readonly Member[] | EtcdError, added: Member) => void,
  ): void {
    const { sha1, clock } = this.#deps;
    const seconds = Math.trunc(clock.wallMs() / 1000);
    const digest = sha1(encodeUtf8(peerUrls.join("") + String(seconds)));
    const id = new DataView(digest.buffer, digest.byteOffset).getBigUint64(0);
    const member: Member = { id, peerUrls, isLearner, name: "", clientUrls: [] };
    const refusal = this.#mayAdd(member);
    if (refusal !== undefined) return done(refusal, member);
    const type = isLearner
      ? ConfChangeType.ConfChangeAddLearnerNode
      : ConfChangeType.ConfChangeAddNode;
    const context = encodeConfChangeContext({ member, isPromote: false });
    this.#configure(owner, makeConfChange({ type, nodeId: id, context }), (outcome) =>
      done(outcome, member),
    );
  }

  /**
   * Adds a learner with an ID that it has chosen. This skips the health checks, because a learner
   * does not change the quorum.
   */
  addLearner(owner: Owner, learner: Pick<Member, "id" | "name" | "peerUrls">, done: Changed): void {
    const member: Member = { ...learner, isLearner: true, clientUrls: [] };
    const context = encodeConfChangeContext({ member, isPromote: false });
    const type = ConfChangeType.ConfChangeAddLearnerNode;
    this.#configure(owner, makeConfChange({ type, nodeId: member.id, context }), done);
  }

  remove(owner: Owner, id: Id64, done: Changed): void {
    const refusal = this.#mayRemove(id);
    if (refusal !== undefined) return done(refusal);
    const type = ConfChangeType.ConfChangeRemoveNode;
    this.#configure(owner, makeConfChange({ type, nodeId: id }), done);
  }

  /** Only the peer URLs change. */
  update(owner: Owner, id: Id64, peerUrls: readonly string[], done: Changed): void {
    const member: Member = { id, peerUrls, isLearner: false, name: "", clientUrls: [] };
    const context = encodeConfChangeContext({ member, isPromote: false });
    const type = ConfChangeType.ConfChangeUpdateNode;
    this.#configure(owner, makeConfChange({ type, nodeId: id, context }), done);
  }

  /** Only the leader knows a learner's progress, so others forward the request with the caller's token. */
  promote(owner: Owner, id: Id64, { token }: { token: string | undefined }, answer: Changed): void {
    const done = (outcome: readonly Member[] | EtcdError): void => {
      if (!(outcome instanceof EtcdError)) this.promotionCounts.succeeded++;
      else countOne(this.promotionCounts.failed, outcome.message);
      answer(outcome);
    };
    this.promoteHere(owner, id, (outcome) => {
      const { promotions } = this.#deps;
      if (outcome !== errors.notLeader() || promotions === undefined) return done(outcome);
      promotions.promote(owner, id, { token }, done);
    });
  }

  promoteHere(owner: Owner, id: Id64, done: Changed): void {
    const refusal = this.#mayPromote(id);
    if (refusal !== undefined) return done(refusal);
    const member: Member = { id, peerUrls: [], isLearner: false, name: "", clientUrls: [] };
    const context = encodeConfChangeContext({ member, isPromote: true });
    const type = ConfChangeType.ConfChangeAddNode;
    this.#configure(owner, makeConfChange({ type, nodeId: id, context }), done);
  }

  #configure(owner: Owner, change: ConfChange, done: Changed): void {
    const { loop, cluster, log } = this.#deps;
    const proposal = loop.proposer.open(owner, "confChange", (outcome) => {
      if (outcome instanceof EtcdError) return done(outcome);
      log.info("applied a configuration change through raft", {
        "local-member-id": id64Hex(loop.settings.id),
        "raft-conf-change": enumName(ConfChangeType, change.type),
        "raft-conf-change-node-id": id64Hex(change.nodeId),
      });
      done(cluster.members());
    });
    loop.proposer.submitConfChange(proposal, change);
  }

  #voters(): Member[] {
    return this.#deps.cluster.members().filter(({ isLearner }) => !isLearner);
  }

  #mayAdd(member: Member): EtcdError | undefined {
    if (!this.#deps.strictReconfigCheck) return undefined;
    const voters = this.#voters();
    const size = voters.length + 1;
    const started = voters.filter(isStarted).length;
    // A cluster of one may add a second member, which is how a cluster is restored.
    const isFirst = started === 1 && size === 2;
    const fields = { "requested-member-add": id64Hex(member.id) };
    if (!member.isLearner && !isFirst && started < quorumOf(size)) {
      const words = "rejecting member add request; not enough healthy members";
      return this.#refuse(words, fields, errors.memberNotEnoughStarted());
    }
    if (voters.length === 1 || this.#connected(voters) >= quorumOf(size)) return undefined;
    const words =
      "rejecting member add request; local member has not been connected to majority peers, " +
      "reconfigure breaks active quorum";
    return this.#refuse(words, fields, errors.unhealthy());
  }

  #mayRemove(id: Id64): EtcdError | undefined {
    const { strictReconfigCheck, cluster, peers, loop } = this.#deps;
    if (cluster.member(id)?.isLearner === true) return undefined;
    const voters = this.#voters();
    const left = voters.filter((voter) => voter.id !== id);
    // Raft cannot apply the removal of the last voter, so reject that even without the strict
    // check.
    if (!strictReconfigCheck && left.length > 0) return undefined;
    const fields = { "requested-member-remove-id": id64Hex(id) };
    if (left.filter(isStarted).length < quorumOf(left.length)) {
      const words = "rejecting member remove request; not enough healthy members";
      return this.#refuse(words, fields, errors.memberNotEnoughStarted());
    }
    // Removing a member that is down is safe, because the active quorum does not include it.
    const isDown = peers?.transport.activeSinceMs(id) === undefined;
    if (id !== loop.settings.id && isDown) return undefined;
    const active = this.#connected(voters);
    if (active - 1 >= quorumOf(voters.length - 1)) return undefined;
    const words =
      "rejecting member remove request; local member has not been connected to all peers, " +
      "reconfigure breaks active quorum";
    return this.#refuse(words, { ...fields, "active-peers": active }, errors.unhealthy());
  }

  #mayPromote(id: Id64): EtcdError | undefined {
    const { raft, strictReconfigCheck, loop } = this.#deps;
    const { progress } = raft.status();
    const own = progress.get(loop.settings.id);
    if (own === undefined) return errors.notLeader();
    const learner = progress.get(id);
    if (learner === undefined) return errors.memberNotFound();
    if (learner.match / own.match < readyShare) {
      this.#deps.log.error("rejecting promote learner: learner is not ready", {
        "learner-ready-percent": learner.match / own.match,
        "ready-percent-threshold": readyShare,
      });
      return errors.learnerNotReady();
    }
    if (!strictReconfigCheck) return undefined;
    const voters = this.#voters();
    // Count the learner as a voter that has started.
    if (voters.filter(isStarted).length + 1 >= quorumOf(voters.length + 1)) return undefined;
    const words = "rejecting member promote request; not enough healthy members";
    const fields = { "requested-member-remove-id": id64Hex(id) };
    return this.#refuse(words, fields, errors.memberNotEnoughStarted());
  }

  /** Counts the voters, including this member, that have been connected for `healthIntervalMs`. */
  #connected(voters: readonly Member[]): number {
    const { peers, clock } = this.#deps;
    return peers?.connectedSince(voters, clock.nowMs() - healthIntervalMs) ?? voters.length;
  }

  #refuse(words: string, fields: Record<string, unknown>, error: EtcdError): EtcdError {
    const local = { "local-member-id": id64Hex(this.#deps.loop.settings.id) };
    this.#deps.log.warn(words, { ...local, ...fields, error });
    return error;
  }
}

const countOne = (counts: Map<string, number>, key: string): void => {
  counts.set(key, (counts.get(key) ?? 0) + 1);
};

/** A member counts as started once it has published its name. */
const isStarted = ({ name }: Member): boolean => name !== "";
