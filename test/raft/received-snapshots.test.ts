// Each way in which a snapshot can relate to a node's log and configuration. Random steps seldom meet
// some of them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { emptyBytes } from "../../src/base/index.ts";
import {
  type ConfState,
  EntryType,
  MemoryStorage,
  MessageType,
  newEntry,
  newMessage,
  RawNode,
} from "../../src/core/raft/index.ts";
import { smallConfig } from "./small-cluster.ts";

const confOf = (lists: Partial<ConfState>): ConfState => ({
  voters: [1n, 2n],
  learners: [],
  votersOutgoing: [],
  learnersNext: [],
  autoLeave: false,
  ...lists,
});

/** Node 2 has entries of term 1 up to index 8, and has committed 3. */
function newNode(): { node: RawNode; storage: MemoryStorage } {
  const storage = new MemoryStorage();
  const metadata = { confState: confOf({}), index: 3, term: 1 };
  storage.applySnapshot({ data: emptyBytes, metadata });
  const entry = newEntry(EntryType.EntryNormal, emptyBytes);
  storage.append([4, 5, 6, 7, 8].map((index) => ({ ...entry, index, term: 1 })));
  storage.setHardState({ term: 1, vote: 0n, commit: 3 });
  return { node: new RawNode(smallConfig(2n, storage)), storage };
}

type Row = [
  about: string,
  snapshot: { index: number; term: number; lists?: Partial<ConfState> },
  expected: { commit: number; last: number; isRestored: boolean },
];
const ignored = { commit: 3, last: 8, isRestored: false };
const restored = (index: number): Row[2] => ({ commit: index, last: index, isRestored: true });
const later = (lists: Partial<ConfState>): Row[1] => ({ index: 10, term: 2, lists });

const rows: Row[] = [
  ["before the commit index", { index: 2, term: 1 }, ignored],
  ["at the commit index", { index: 3, term: 1 }, ignored],
  ["of an entry inside the log", { index: 5, term: 1 }, { ...ignored, commit: 5 }],
  ["of the last entry", { index: 8, term: 1 }, { ...ignored, commit: 8 }],
  ["of another term inside the log", { index: 5, term: 2 }, restored(5)],
  ["of another term at the last entry", { index: 8, term: 2 }, restored(8)],
  ["beyond the log", later({}), restored(10)],
  ["in which the node is a learner", later({ voters: [1n], learners: [2n] }), restored(10)],
  ["in which the node is leaving", later({ voters: [1n], votersOutgoing: [1n, 2n] }), restored(10)],
  ["without the node", later({ voters: [1n, 3n] }), ignored],
  ["of a known entry, without the node", { index: 5, term: 1, lists: { voters: [1n] } }, ignored],
];

for (const role of ["follower", "candidate"]) {
  test(`a ${role} acknowledges a snapshot only as far as its log is known to be the leader's`, () => {
    for (const [about, { index, term, lists = {} }, expected] of rows) {
      const { node, storage } = newNode();
      if (role === "candidate") node.campaign();
      const snapshot = { data: emptyBytes, metadata: { confState: confOf(lists), index, term } };
      node.step({ ...newMessage(MessageType.MsgSnap, 2n), from: 1n, term: 2, snapshot });
      const ready = node.ready();
      if (ready.snapshot !== undefined) storage.applySnapshot(ready.snapshot);
      const answers = ready.messages.filter(({ type }) => type === MessageType.MsgAppResp);
      const { hardState, softState } = node.status();
      assert.deepEqual(
        {
          commit: hardState.commit,
          last: storage.lastIndex(),
          isRestored: ready.snapshot !== undefined,
          acknowledged: answers.map((answer) => answer.index),
          lead: softState.lead,
        },
        { ...expected, acknowledged: [expected.commit], lead: 1n },
        `a snapshot ${about}`,
      );
    }
  });
}
