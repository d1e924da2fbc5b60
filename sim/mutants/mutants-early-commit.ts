// One bug or more for each rule of docs/adr/0041-one-round-trip.md. The simulator's seeds hunt those
// that faults expose often. The others need a narrow sequence of events, which a test sets up.
import { byTest, type Mutant, mutantsOf } from "./mutant.ts";

const given = "core/raft/early-commit/given-promises.ts";
const received = "core/raft/early-commit/received-promise.ts";
const held = "core/raft/early-commit/held-reads.ts";
const promisedReads = "server/member/turn/promised-reads.ts";

const shortcutMutants = byTest("test/raft/read-shortcut.test.ts", [
  [
    "shortcut-without-mark",
    "a repair's read is confirmed by the member that asks",
    "core/raft/read-only.ts",
    "!raft.settings.readShortcut || !isMarked(request)",
    "!raft.settings.readShortcut",
  ],
  [
    "shortcut-before-first-commit",
    "a new leader responds with a commit index that may be behind",
    "core/raft/read-only.ts",
    "if (!hasCommittedInTerm(raft)) {",
    "if (!hasCommittedInTerm(raft) && !isMarked(request)) {",
  ],
  [
    "shortcut-for-any-two",
    "the leader and any follower count as a quorum",
    "core/raft/read-only.ts",
    "return raft.tracker.isQuorumOfTwo(raft.id, request.from);",
    "return request.from !== 0n;",
  ],
  [
    "shortcut-for-learner",
    "three voters are counted, whoever asks",
    "core/raft/read-only.ts",
    "return raft.tracker.isQuorumOfTwo(raft.id, request.from);",
    "return request.from !== 0n && raft.tracker.config.incoming.size <= 3;",
  ],
  [
    "shortcut-from-old-term",
    "a follower accepts a deposed leader's response",
    "core/raft/step.ts",
    "message.term < raft.term && message.term !== 0",
    "message.term < raft.term && message.term !== 0 && message.type !== MessageType.MsgReadIndexResp",
  ],
]);

const seedMutants = mutantsOf("early commit", [
  [
    "early-promise-before-sync",
    "the leader promises what it has not synced",
    given,
    "this.#promisable(own.match)",
    "this.#promisable(log.lastIndex())",
  ],
  [
    "early-commit-before-sync",
    "a follower commits what it has not synced",
    received,
    "Math.min(this.#index, log.syncedIndex)",
    "Math.min(this.#index, log.lastIndex())",
  ],
  [
    "early-read-ignores-promises",
    "a read index is only the leader's commit index",
    given,
    "if (this.highest <= this.#raft.log.committed) return undefined;",
    "if (this.highest >= 0) return undefined;",
  ],
  [
    "early-read-trusts-old-report",
    "a report from before a read lowers its index",
    given,
    "follower.round > round ? follower.synced : Infinity",
    "follower.synced",
  ],
  [
    "early-read-released-in-its-term",
    "any entry of the promise's own term releases a read",
    promisedReads,
    "term < last.term",
    "term <= last.term",
  ],
]);

const ruleMutants = byTest("test/raft/early-commit.test.ts", [
  [
    "early-promise-before-first-commit",
    "a new leader promises before it has committed an entry",
    given,
    "if (!hasCommittedInTerm(raft)) return;",
    "",
  ],
  [
    "early-commit-of-earlier-term",
    "a promise commits an entry of an earlier term (figure 8 of the Raft paper)",
    received,
    "index > log.committed && log.matchTerm(index, term)",
    "index > log.committed",
  ],
  [
    "early-promise-outlives-term",
    "a follower keeps a promise when its term changes",
    received,
    "this.#term = raft.term;",
    "this.#term = raft.term; this.#index = raft.earlyCommit?.received.#index ?? 0;",
  ],
  [
    "early-promise-in-commit",
    "a promise travels in an append's commit index",
    given,
    "promise.index = index;",
    "promise.type = 3; promise.index = index; promise.logTerm = raft.term; promise.commit = index;",
  ],
  [
    "early-promise-without-offer",
    "a follower that has made no offer gets promises",
    given,
    "if (round === 0 || round > this.#round) return this.forgetOffer(from);",
    "",
  ],
  [
    "early-offer-outlives-connection",
    "an offer is kept when its connection is replaced",
    "core/raft/raw-node.ts",
    "this.#raft.earlyCommit?.given.forgetOffer(id);",
    "",
  ],
  [
    "early-promise-to-silent",
    "a silent follower keeps getting promises",
    "core/raft/leader.ts",
    "raft.earlyCommit?.given.checkFollowers();",
    "",
  ],
  [
    "early-promise-while-behind",
    "promises continue while the third voter is far behind",
    given,
    "if (this.#isAnotherBehind(id)) continue;",
    "",
  ],
  [
    "early-promise-forgotten",
    "a promise stops counting when its connection is lost",
    given,
    "if (follower !== undefined) follower.isOffering = false;",
    "this.#followers.delete(id);",
  ],
  [
    "early-silent-promise-forgotten",
    "a silent follower's promise stops counting",
    given,
    "if (follower.promised <= log.committed) this.#followers.delete(id);",
    "this.#followers.delete(id);",
  ],
  [
    "early-promise-during-change",
    "promises continue while a membership change is unapplied",
    given,
    "raft.pendingConfIndex > log.applied || isJoint(tracker.config)",
    "isJoint(tracker.config)",
  ],
  [
    "early-promise-while-joint",
    "promises continue in a joint configuration",
    given,
    "raft.pendingConfIndex > log.applied || isJoint(tracker.config)",
    "raft.pendingConfIndex > log.applied",
  ],
  [
    "early-promise-among-five",
    "a follower gets promises although it and the leader are not a quorum",
    given,
    "if (!tracker.isQuorumOfTwo(raft.id, id)) continue;",
    "",
  ],
  [
    "early-index-for-anybody",
    "a follower without the flag gets an index that may never exist",
    held,
    "request.from !== raft.id && syncedIndexOf(request) !== undefined",
    "request.from !== raft.id && request.from !== 0n",
  ],
  [
    "early-report-ignored",
    "a hung follower's promise counts fully, which stops reads",
    given,
    "follower.round > round ? follower.synced : Infinity",
    "Infinity",
  ],
  [
    "early-report-of-commit",
    "a follower reports its commit index, which a crash sets back",
    received,
    "response.index = this.#raft.log.syncedIndex;",
    "response.index = this.#raft.log.committed;",
  ],
]);

const waitMutants = byTest("src/server/member/turn/promised-reads.test.ts", [
  [
    "early-read-waits-for-dropped-index",
    "an entry of a later term does not release a read",
    promisedReads,
    "index <= last.index || term < last.term",
    "index <= last.index",
  ],
]);

const memberMutants = byTest("test/sim/early-commit.test.ts", [
  [
    "early-read-never-times-out",
    "a confirmed read waits for ever",
    "server/member/turn/raft-loop.ts",
    "this.#promisedReads?.expire(this.#committedIndex);",
    "",
  ],
  [
    "early-lease-time-from-old-state",
    "the leader reports a lease without what it has promised",
    "server/member/leases/lease-service.ts",
    "loop.afterPromises((error) => (error ? done(error) : this.#whenKnown(id, lookUp)));",
    "this.#whenKnown(id, lookUp);",
  ],
  [
    "early-lease-denied-by-former-leader",
    "a former leader reports a lease as missing that was granted on its promise",
    "server/member/leases/lease-service.ts",
    "time === undefined && loop.settings.commitsEarly !== true",
    "time === undefined",
  ],
  [
    "early-revocation-promised",
    "the leader renews a lease whose revocation a follower has acknowledged",
    "server/member/raft-setup.ts",
    '.request?.case !== "leaseRevoke"',
    " !== undefined",
  ],
]);

const processMutants = byTest("test/e2e/early-commit.test.ts", [
  [
    "early-snapshot-from-old-state",
    "the leader's snapshot lacks a write that a follower has shown",
    "server/rpc/maintenance/backend-methods.ts",
    "member.loop.afterPromises((error) => {",
    "((go) => go(undefined))((error) => {",
  ],
  [
    "early-corruption-check-from-old-state",
    "the corruption check takes a follower that is ahead for corrupt",
    "server/member/upkeep/corruption-duty.ts",
    "readIndex: (done) => loop.readIndex(done),",
    "readIndex: (done) => done(undefined),",
  ],
  [
    "early-doctor-from-old-state",
    "the doctor takes a follower that is ahead for a split",
    "admin/doctor/progress-findings.ts",
    "await etcd.cluster.members(options);",
    "",
  ],
  [
    "early-force-drops-promised",
    "a forced start drops a write that a follower has shown",
    "server/start/log/open-log.ts",
    "keepsUncommitted ? lastPromisable(content.entries, knownCommit) : knownCommit",
    "knownCommit",
  ],
]);

const forkMutants = byTest("src/server/extensions/autopilot/forks.test.ts", [
  [
    "early-fork-after-uncommitted",
    "a returning member discards writes at indexes where the forced one has kept others",
    "server/extensions/autopilot/forks.ts",
    "return Math.min(last, uncommittedAfter ?? Infinity);",
    "return last;",
  ],
]);

export const earlyCommitMutants: readonly Mutant[] = [
  ...shortcutMutants,
  ...seedMutants,
  ...ruleMutants,
  ...waitMutants,
  ...memberMutants,
  ...processMutants,
  ...forkMutants,
];
