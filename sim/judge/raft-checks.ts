// Checks Raft's invariants across all members after every event. They come from the paper and the TLA+
// models. In addition, a crash must not lose anything that a member has acknowledged to another.
import { equalBytes, type Id64, id64Hex, zeroId } from "../../src/base/index.ts";
import {
  type Entry,
  type MemoryStorage,
  type Message,
  MessageType,
  promiseType,
} from "../../src/core/raft/index.ts";
import type { RawNode } from "../../src/core/raft/index.ts";
import type { JointConfig } from "../../src/core/raft/quorum/joint.ts";
import { stateOf } from "../../src/core/raft/raw-node.ts";
import type { RaftState } from "../../src/core/raft/state.ts";
import { hold } from "./violation.ts";

/** The state that the checks track for one member, across restarts. */
export interface RaftWitness {
  readonly name: string;
  readonly id: Id64;
  /** Terms of its log as seen last, by index. */
  terms: number[];
  /** The log that the member considers durable. It is kept while the member is down. */
  storage: MemoryStorage | undefined;
  raft: RaftState | undefined;
  term: number;
  committed: number;
  applied: number;
  wasLeader: boolean;
  lastIndex: number;
  lastTerm: number;
  /** The first index of its log. Earlier entries were compacted or replaced by a snapshot. */
  firstIndex: number;
  /** The term and vote it has sent to other members, which rely on them. */
  promisedTerm: number;
  promisedVote: Id64;
  /** Its commit index before a repair emptied its log. */
  forgottenIndex: number;
  /** The voters before the event. One event can commit an entry under them and then replace them. */
  voters: JointConfig | undefined;
}

interface KnownEntry {
  readonly data: Uint8Array;
  readonly type: number;
  readonly previousTerm: number;
}

export class RaftChecks {
  readonly #witnesses: RaftWitness[] = [];
  /** The leader of each term. */
  readonly #leaders = new Map<number, string>();
  /** Every entry ever seen, by index and term. */
  readonly #entries: Map<number, KnownEntry>[] = [];
  /** Term of each committed entry, and the term of the leader that committed it. */
  readonly #committed: { readonly term: number; readonly inTerm: number }[] = [
    { term: 0, inTerm: 0 },
  ];
  /** The highest index that any member has announced as committed. */
  #announced = 0;
  elections = 0;
  promises = 0;
  /** How often a follower was the first to commit an entry, by a promise. */
  earlyCommits = 0;
  entriesFromFiles = 0;

  add(name: string, id: Id64): RaftWitness {
    const witness: RaftWitness = {
      name,
      id,
      terms: [0],
      storage: undefined,
      raft: undefined,
      term: 0,
      committed: 0,
      applied: 0,
      wasLeader: false,
      lastIndex: 0,
      lastTerm: 0,
      firstIndex: 1,
      promisedTerm: 0,
      promisedVote: zeroId,
      forgottenIndex: 0,
      voters: undefined,
    };
    this.#witnesses.push(witness);
    return witness;
  }

  get committedIndex(): number {
    return this.#committed.length - 1;
  }

  committedTerm(index: number): number | undefined {
    return this.#committed[index]?.term;
  }

  /** A repair has emptied the member's log. Its promises of terms and votes still stand. */
  cleared(witness: RaftWitness): void {
    witness.forgottenIndex = Math.max(witness.forgottenIndex, witness.committed);
    witness.storage = undefined;
  }

  /** Checks a member's recovered state when it starts or restarts. */
  started(witness: RaftWitness, node: RawNode, storage: MemoryStorage): void {
    const raft = stateOf(node);
    const claimed = witness.storage;
    hold(
      raft.term >= witness.promisedTerm,
      "hard state survives",
      () =>
        `${witness.name} told others of term ${witness.promisedTerm} and restarts in ${raft.term}`,
    );
    const isSameTerm = raft.term === witness.promisedTerm && witness.promisedVote !== zeroId;
    hold(
      !isSameTerm || raft.vote === witness.promisedVote,
      "hard state survives",
      () =>
        `${witness.name} voted for ${id64Hex(witness.promisedVote)} in term ${raft.term} and ` +
        `restarts with vote ${id64Hex(raft.vote)}`,
    );
    if (claimed !== undefined) checkRecovered(witness, claimed, storage);
    witness.storage = storage;
    witness.raft = raft;
    witness.term = raft.term;
    witness.wasLeader = false;
    witness.voters = undefined;
    witness.committed = 0;
    witness.applied = 0;
    // A received snapshot that never reached the disk is lost in the crash.
    witness.firstIndex = Math.min(witness.firstIndex, raft.log.firstIndex());
    this.#noteLog(witness, raft);
  }

  /** Checks an outgoing message: whatever it acknowledges must already be durable. */
  sends(witness: RaftWitness, message: Message): void {
    const { type, term, reject } = message;
    const { storage, raft } = witness;
    // A member may die in the very event that elects it, after it has told the others.
    if (raft?.role === "leader" && this.#leaders.get(raft.term) !== witness.name) {
      this.observe(witness);
    }
    this.#announced = Math.max(this.#announced, message.commit);
    if (type === promiseType) this.#checkEarlyPromise(witness, message);
    else if (type === MessageType.MsgApp) this.#checkOlderEntries(witness, message);
    else if (type === MessageType.MsgAppResp && !reject && message.index > 0) {
      // Within one sync, a later leader's entries may replace those acknowledged here to an earlier leader.
      // That is safe. The later leader was elected without this member's vote. So the earlier leader's quorum
      // needs one of those voters, who would have had to acknowledge before voting.
      const isReplaced = raft !== undefined && term < raft.term;
      hold(
        isReplaced || (storage !== undefined && storage.lastIndex() >= message.index),
        "acknowledged is durable",
        () => `${witness.name} acknowledges ${message.index} with ${storage?.lastIndex()} on disk`,
      );
      this.#promise(witness, term, zeroId);
    } else if (type === MessageType.MsgVoteResp && !reject) {
      this.#promise(witness, term, message.to);
    } else if (type === MessageType.MsgProp && term > 0) {
      // Go's raft panics if it has to forward a proposal that has a term.
      const receiver = this.#witnesses.find(({ id }) => id === message.to)?.name;
      hold(
        this.#leaders.get(term) === receiver,
        "a proposal with a term goes to that term's leader",
        () => `${witness.name} proposes to ${receiver} in term ${term}`,
      );
    }
  }

  /** Entries that have left the sender's memory come from its files, which also have uncommitted ones. */
  #checkOlderEntries({ name, firstIndex }: RaftWitness, message: Message): void {
    // A message may have waited for the disk since before the sender lost its leadership.
    if (message.index + 1 >= firstIndex || message.commit <= message.index) return;
    const sent = [{ index: message.index, term: message.logTerm }, ...message.entries];
    for (const { index, term } of sent.filter((entry) => entry.index <= message.commit)) {
      hold(
        index >= firstIndex || term === this.committedTerm(index),
        "an entry from the files is the committed one",
        () => `${name} sends ${index} of term ${term}, not of ${this.committedTerm(index)}`,
      );
    }
    this.entriesFromFiles += message.entries.length;
  }

  /** A promise stands in for the leader's own acknowledgement. Only a member with the flag gives one. */
  #checkEarlyPromise({ name, storage, raft }: RaftWitness, { index, term }: Message): void {
    this.promises++;
    hold(
      raft?.settings.earlyCommit !== undefined,
      "early commit is off by default",
      () => `${name} promises ${index} without the flag`,
    );
    // The entry may have been committed and compacted in the same turn.
    hold(
      storage !== undefined && (storage.term(index) === term || index < storage.firstIndex()),
      "promised is durable",
      () => `${name} promises ${index} of term ${term} with ${storage?.lastIndex()} on disk`,
    );
  }

  #promise(witness: RaftWitness, term: number, vote: Id64): void {
    if (term > witness.promisedTerm) {
      witness.promisedTerm = term;
      witness.promisedVote = vote;
    } else if (term === witness.promisedTerm && vote !== zeroId) {
      const { promisedVote } = witness;
      hold(
        promisedVote === zeroId || promisedVote === vote,
        "one vote a term",
        () =>
          `${witness.name} votes for ${id64Hex(vote)} after ${id64Hex(promisedVote)} in ${term}`,
      );
      witness.promisedVote = vote;
    }
  }

  /** To be called after each event of a member. */
  observe(witness: RaftWitness): void {
    const { raft } = witness;
    if (raft === undefined) return;
    hold(
      raft.term >= witness.term,
      "terms only grow",
      () => `${witness.name} went from term ${witness.term} to ${raft.term}`,
    );
    hold(
      raft.abstains || raft.log.lastIndex() >= witness.forgottenIndex,
      "a member that forgot entries does not vote",
      () =>
        `${witness.name} may vote with ${raft.log.lastIndex()} of ${witness.forgottenIndex} entries`,
    );
    const isLeader = raft.role === "leader";
    const stays = witness.wasLeader && isLeader && raft.term === witness.term;
    this.#noteLog(witness, raft, stays);
    if (isLeader && !stays) this.#elected(witness, raft);
    const ledTerm = witness.wasLeader ? witness.term : undefined;
    witness.term = raft.term;
    witness.wasLeader = isLeader;
    this.#noteProgress(witness, raft, ledTerm);
    witness.voters = raft.tracker.config;
    if (isLeader) checkTracker(witness, raft);
  }

  /** `ledTerm` is the term in which the member was the leader before this event. */
  #noteProgress(witness: RaftWitness, raft: RaftState, ledTerm?: number): void {
    const { committed, applied } = raft.log;
    if (committed !== witness.committed) {
      hold(
        committed > witness.committed,
        "commit only grows",
        () => `${witness.name} went from commit ${witness.committed} to ${committed}`,
      );
      this.#noteCommit(witness, raft, ledTerm);
      witness.committed = committed;
    }
    if (applied === witness.applied) return;
    hold(
      applied > witness.applied && applied <= committed,
      "applied is committed",
      () => `${witness.name} applied ${witness.applied} to ${applied} of ${committed}`,
    );
    witness.applied = applied;
  }

  #elected(witness: RaftWitness, raft: RaftState): void {
    const other = this.#leaders.get(raft.term);
    hold(
      other === undefined || other === witness.name,
      "election safety",
      () => `${witness.name} and ${other} both lead term ${raft.term}`,
    );
    hold(!raft.isLearner, "learners do not lead", () => `${witness.name} leads ${raft.term}`);
    this.#leaders.set(raft.term, witness.name);
    this.elections++;
    this.#promise(witness, raft.term, witness.id);
    // What was committed in a term is in the log of every leader of a later one.
    let index = this.committedIndex;
    while (index > 0 && this.#committed[index]!.inTerm >= raft.term) index--;
    const { term } = this.#committed[index]!;
    hold(
      index === 0 || witness.terms[index] === term,
      "leader completeness",
      () =>
        `${witness.name} leads term ${raft.term} with ${witness.terms[index]} at ${index}, ` +
        `where ${term} is committed`,
    );
  }

  /** Records changes at the end of a member's log. */
  #noteLog(witness: RaftWitness, raft: RaftState, isAppendOnly = false): void {
    const { log } = raft;
    const last = log.lastIndex();
    const lastTerm = log.lastTerm();
    this.#noteBeginning(witness, raft);
    if (last === witness.lastIndex && lastTerm === witness.lastTerm) return;
    const { terms } = witness;
    let same = Math.min(last, terms.length - 1);
    const first = log.firstIndex();
    while (same >= first && terms[same] !== log.term(same)) same--;
    hold(
      !isAppendOnly || same === terms.length - 1,
      "a leader only appends",
      () => `${witness.name} had ${terms.length - 1} entries and changed from ${same + 1} on`,
    );
    terms.length = same + 1;
    if (last > same) {
      const entries = log.slice(same + 1, last + 1, Infinity) ?? [];
      for (const entry of entries) {
        this.#noteEntry(witness, entry, terms[entry.index - 1]!);
        terms.push(entry.term);
      }
    }
    hold(terms.length === last + 1, "log matching", () => `${witness.name} has gaps in its log`);
    witness.lastIndex = last;
    witness.lastTerm = lastTerm;
  }

  /** Checks that entries dropped from the start of a log are committed. A snapshot may cover no others. */
  #noteBeginning(witness: RaftWitness, { log }: RaftState): void {
    const first = log.firstIndex();
    if (first <= witness.firstIndex) return;
    const known = this.#committed[first - 1]?.term;
    hold(
      known !== undefined && known === log.term(first - 1),
      "a log begins with what is committed",
      () => `${witness.name} begins behind ${first - 1} of ${log.term(first - 1)}, not of ${known}`,
    );
    for (let index = witness.firstIndex; index < first; index++) {
      witness.terms[index] = this.#committed[index]!.term;
    }
    witness.firstIndex = first;
  }

  #noteEntry(witness: RaftWitness, entry: Entry, previousTerm: number): void {
    const { index, term, data, type } = entry;
    hold(
      term >= previousTerm,
      "terms grow along a log",
      () => `${witness.name} has term ${term} at ${index} behind ${previousTerm}`,
    );
    const known = (this.#entries[index] ??= new Map());
    const other = known.get(term);
    if (other === undefined) {
      known.set(term, { data, type, previousTerm });
      return;
    }
    hold(
      other.type === type && other.previousTerm === previousTerm && equalBytes(other.data, data),
      "log matching",
      () => `two entries of term ${term} at ${index} differ; ${witness.name} has one`,
    );
  }

  #noteCommit(witness: RaftWitness, raft: RaftState, ledTerm: number | undefined): void {
    const { committed } = raft.log;
    const known = Math.min(this.committedIndex, committed);
    const term = raft.log.term(known);
    hold(
      known === 0 || term === this.#committed[known]!.term,
      "committed is never lost",
      () =>
        `${witness.name} commits term ${term} at ${known}, committed was ` +
        `${this.#committed[known]!.term}`,
    );
    if (committed === known) return;
    const isFirst = this.committedIndex === 0;
    for (let index = known + 1; index <= committed; index++) {
      this.#committed.push({ term: raft.log.term(index)!, inTerm: raft.term });
    }
    // Bootstrap entries are committed without a quorum.
    if (isFirst) return;
    if (raft.role !== "leader") {
      // After a pause, one event can bring a leader both its acknowledgements and a later term.
      if (raft.log.term(committed) === ledTerm) return this.#checkQuorum(witness, raft, committed);
      return this.#checkEarlyCommit(witness, raft, committed);
    }
    this.#checkQuorum(witness, raft, committed);
    hold(
      raft.log.term(committed) === raft.term,
      "a leader counts only its own term",
      () =>
        `${witness.name} in term ${raft.term} commits ${committed} of ${raft.log.term(committed)}`,
    );
  }

  /** A follower that commits what no leader has announced must itself complete the quorum. */
  #checkEarlyCommit({ name, storage }: RaftWitness, raft: RaftState, index: number): void {
    if (raft.settings.earlyCommit === undefined || index <= this.#announced) return;
    this.earlyCommits++;
    const term = raft.log.term(index);
    hold(
      storage?.term(index) === term,
      "committed is on a quorum",
      () => `${name} commits ${index} of term ${term} with ${storage?.lastIndex()} on disk`,
    );
    const voters = raft.tracker.config.incoming.size;
    hold(
      voters <= 3 || raft.log.applied < index,
      "committed is on a quorum",
      () => `${name} commits ${index} by a promise, as one of ${voters} voters`,
    );
  }

  /** Checks that a committed entry is on the disks of a quorum. */
  #checkQuorum(witness: RaftWitness, raft: RaftState, index: number): void {
    const term = raft.log.term(index);
    const haveIt = (voters: ReadonlySet<Id64>): boolean => {
      let count = 0;
      for (const { id, storage } of this.#witnesses) {
        if (voters.has(id) && storage?.term(index) === term) count++;
      }
      return voters.size === 0 || count > voters.size / 2;
    };
    const isDurable = ({ incoming, outgoing }: JointConfig): boolean =>
      haveIt(incoming) && haveIt(outgoing);
    const { voters } = witness;
    hold(
      isDurable(raft.tracker.config) || (voters !== undefined && isDurable(voters)),
      "committed is on a quorum",
      () => `${witness.name} commits ${index} of term ${term}, which no quorum has on disk`,
    );
  }
}

function checkTracker(witness: RaftWitness, raft: RaftState): void {
  for (const { id, match, next } of raft.tracker.ordered) {
    hold(
      match < next,
      "next is beyond match",
      () => `${witness.name} sends ${next} to ${id64Hex(id)}, which has ${match}`,
    );
  }
}

/**
 * Checks that every entry considered durable before the restart is still there, unless
 * unacknowledged entries of a later term have replaced it.
 */
function checkRecovered({ name }: RaftWitness, claimed: MemoryStorage, found: MemoryStorage): void {
  const last = claimed.lastIndex();
  hold(
    found.lastIndex() >= claimed.firstIndex() - 1,
    "durable survives",
    () =>
      `${name} had a log from ${claimed.firstIndex()} on and finds ${found.lastIndex()} at its end`,
  );
  const first = Math.max(claimed.firstIndex(), found.firstIndex());
  for (let index = first; index <= last; index++) {
    const term = claimed.term(index)!;
    const now = found.term(index);
    if (now === term) continue;
    hold(
      now !== undefined && now > term,
      "durable survives",
      () => `${name} had ${index} of term ${term} on disk and finds ${now ?? "nothing"}`,
    );
    return;
  }
}
