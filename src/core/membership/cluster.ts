// The replicated membership (etcd's api/membership.RaftCluster). It is changed only by applying log
// entries, in the same order on every member.
import { assert, compareId64, type Id64 } from "../../base/index.ts";
import { errors } from "../errors/index.ts";
import type { ConfChangeContext, Member } from "./member.ts";

/** The effect of a validated conf change on the membership. */
export type MembershipChange =
  | { readonly kind: "add"; readonly context: ConfChangeContext }
  | { readonly kind: "update"; readonly context: ConfChangeContext }
  | { readonly kind: "remove"; readonly id: Id64 };

export class Cluster {
  readonly #members = new Map<Id64, Member>();
  readonly #removed = new Set<Id64>();
  readonly #learnersMax: number;
  /**
   * The cluster version: the lowest of all members' versions, as X.Y.0. It is undefined until the
   * leader has decided it.
   */
  version: string | undefined;

  constructor(options: { learnersMax: number }) {
    this.#learnersMax = options.learnersMax;
  }

  /** Whether a member of etcd 3.6 or older may apply the log, now or after a rollback. */
  get mayHaveOldMembers(): boolean {
    return this.version === undefined || /^3\.[0-6]\./.test(this.version);
  }

  /** Returns the members sorted by ID, which is the order of MemberList. */
  members(): Member[] {
    return [...this.#members.values()].toSorted((a, b) => compareId64(a.id, b.id));
  }

  member(id: Id64): Member | undefined {
    return this.#members.get(id);
  }

  isRemoved(id: Id64): boolean {
    return this.#removed.has(id);
  }

  removedIds(): Id64[] {
    return [...this.#removed].toSorted(compareId64);
  }

  /** Replaces the membership with that of the backend or a snapshot. */
  restore(members: readonly Member[], removed: readonly Id64[]): void {
    this.#members.clear();
    this.#removed.clear();
    for (const member of members) this.#members.set(member.id, member);
    for (const id of removed) this.#removed.add(id);
  }

  /**
   * Throws for a change that etcd's RaftCluster.ValidateConfigurationChange rejects. The entry is
   * then a no-op.
   */
  validate(change: MembershipChange): void {
    const id = change.kind === "remove" ? change.id : change.context.member.id;
    if (this.#removed.has(id)) throw errors.memberNotFound();
    switch (change.kind) {
      case "add":
        return change.context.isPromote
          ? this.#validatePromotion(id)
          : this.#validateAddition(change.context.member);
      case "update":
        if (!this.#members.has(id)) throw errors.memberNotFound();
        return this.#refuseUsedUrls(change.context.member);
      case "remove":
        if (!this.#members.has(id)) throw errors.memberNotFound();
    }
  }

  #validatePromotion(id: Id64): void {
    const member = this.#members.get(id);
    if (member === undefined) throw errors.memberNotFound();
    if (!member.isLearner) throw errors.memberNotLearner();
  }

  #validateAddition(member: Member): void {
    if (this.#members.has(member.id)) throw errors.memberExist();
    this.#refuseUsedUrls(member);
    if (!member.isLearner) return;
    const learners = this.members().filter((other) => other.isLearner).length;
    if (learners + 1 > this.#learnersMax) throw errors.tooManyLearners();
  }

  #refuseUsedUrls(member: Member): void {
    for (const other of this.#members.values()) {
      if (other.id === member.id) continue;
      if (other.peerUrls.some((url) => member.peerUrls.includes(url))) throw errors.peerURLExist();
    }
  }

  /** Applies a validated change. Returns the updated member, or undefined if it was removed. */
  apply(change: MembershipChange): Member | undefined {
    if (change.kind === "remove") {
      this.#members.delete(change.id);
      this.#removed.add(change.id);
      return undefined;
    }
    const given = change.context.member;
    const known = this.#members.get(given.id);
    let member: Member = given;
    if (change.kind === "update") {
      assert(known !== undefined, "a member that is updated is known");
      // Keep the learner flag: a MemberUpdateRequest has only URLs.
      member = { ...known, peerUrls: given.peerUrls };
    } else if (change.context.isPromote) {
      assert(known !== undefined, "a member that is promoted is known");
      member = { ...known, isLearner: false };
    }
    this.#members.set(member.id, member);
    return member;
  }

  /**
   * Records the name and client URLs that a member published. Unknown and removed members are
   * ignored.
   */
  setAttributes(id: Id64, name: string, clientUrls: readonly string[]): Member | undefined {
    const known = this.#members.get(id);
    if (known === undefined) return undefined;
    const member = { ...known, name, clientUrls };
    this.#members.set(id, member);
    return member;
  }
}
