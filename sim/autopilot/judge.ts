// Checks the autopilot's promises after every event. It reads the members, and none of the autopilot's code.
import { encodeUtf8, type Id64, id64Hex } from "../../src/base/index.ts";
import type { Member } from "../../src/core/membership/index.ts";
import type { EtcdMember } from "../../src/server/member/index.ts";
import { hold } from "../judge/violation.ts";
import type { Loop } from "../loop.ts";
import type { Machine } from "./machine.ts";

/** A leader must know of a process that has been down this long. It covers a change that commits late. */
const noticedUs = 10_000_000;

export const quorumOf = (voters: readonly unknown[]): number => Math.floor(voters.length / 2) + 1;

export class Judge {
  /** The keys whose writes were acknowledged. */
  acknowledged: string[] = [];
  /** The members, as the newest leader has applied them. */
  members: readonly Member[] = [];
  /** Counts the changes of `members`. */
  changes = 0;
  readonly #loop: Loop;
  #clusterId: Id64 | undefined;
  /** The machine and the disk on which each id has run. */
  readonly #owners = new Map<Id64, { machine: Machine; disk: number }>();
  readonly #served = new Set<Id64>();
  readonly #leaders = new Map<number, Id64>();
  #appliedIndex = 0;
  /** The last term whose leader has applied an entry of its own. */
  #begunTerm = 0;
  #isForked = false;

  constructor(loop: Loop) {
    this.#loop = loop;
  }

  get voters(): Member[] {
    return this.members.filter(({ isLearner }) => !isLearner);
  }

  /** The machine that still has this member's disk. */
  holderOf({ id }: Member): Machine | undefined {
    const owner = this.#owners.get(id);
    return owner?.disk === owner?.machine.disks ? owner?.machine : undefined;
  }

  /** Records a --force-new-cluster, by which the operator accepts the loss of the newest writes. */
  forced(): void {
    this.acknowledged = [];
    this.#leaders.clear();
    this.#appliedIndex = 0;
    this.members = [];
  }

  /** Two sides may run from now on. Returns the writes that were acknowledged since the last call. */
  forked(): string[] {
    const { acknowledged } = this;
    this.forced();
    this.#isForked = true;
    return acknowledged;
  }

  /** One side is left, and must have these writes. */
  rejoined(acknowledged: string[]): void {
    this.#isForked = false;
    this.acknowledged = acknowledged;
  }

  observe(machine: Machine): void {
    const { server, name, disks } = machine;
    if (server === undefined) return;
    const { memberId: id, clusterId, loop } = server;
    const owner = this.#owners.get(id) ?? { machine, disk: disks };
    this.#owners.set(id, owner);
    hold(
      owner.machine === machine && owner.disk === disks,
      "an id never outlives its disk",
      () => `${name} runs as ${id64Hex(id)} on a new disk`,
    );
    if (machine.isReady) this.#served.add(id);
    if (!loop.isLeader) return;
    this.#clusterId ??= clusterId;
    hold(this.#clusterId === clusterId, "there is no second cluster", () => `${name} leads one`);
    if (server.raft.lead !== id || this.#isForked) return;
    const leader = this.#leaders.get(loop.term) ?? id;
    this.#leaders.set(loop.term, leader);
    hold(leader === id, "a term has one leader", () => `${name} is the second in ${loop.term}`);
    if (loop.appliedIndex <= this.#appliedIndex) return;
    this.#appliedIndex = loop.appliedIndex;
    this.#membersApplied(server);
    if (loop.hasTermBegun) this.#begunTerm = loop.term;
  }

  /** Checks that these acknowledged writes are in the member's store. */
  checkWrites({ name, server }: Machine, keys: readonly string[]): void {
    const { store } = server!;
    for (const key of keys) {
      const isThere = store.recordAt(encodeUtf8(key), store.currentRevision) !== undefined;
      hold(isThere, "no acknowledged write is lost", () => `${name} lacks ${key}`);
    }
  }

  #membersApplied({ cluster, memberId, loop }: EtcdMember): void {
    const [before, after] = [this.members, cluster.members()];
    const textOf = (all: readonly Member[]): string =>
      String(all.map(({ id, isLearner, peerUrls }) => [id, isLearner, peerUrls]));
    this.members = after;
    if (before.length === 0 || textOf(before) === textOf(after)) return;
    this.changes++;
    for (const { id, name } of this.voters) {
      const was = before.find((one) => one.id === id);
      hold(
        was?.isLearner === false || this.#served.has(id),
        "only a learner that has caught up becomes a voter",
        () => `${name} has never served`,
      );
    }
    const removed = before.find(({ id, isLearner }) => !isLearner && cluster.isRemoved(id));
    if (removed === undefined) return;
    // A new leader must commit what an earlier one has proposed, its own removal too.
    const isInherited = loop.term !== this.#begunTerm;
    hold(
      isInherited || removed.id !== memberId,
      "a leader hands over before it is removed",
      () => removed.name,
    );
    const isAlive = (voter: Member): boolean =>
      (this.#owners.get(voter.id)?.machine.downSinceUs ?? 0) > this.#loop.nowUs - noticedUs;
    hold(
      this.voters.filter(isAlive).length >= quorumOf(this.voters),
      "no change costs the quorum",
      () =>
        `${removed.name} was removed, which leaves ${this.voters.map(({ name }) => name).join()}`,
    );
  }
}
