import assert from "node:assert/strict";
import { test } from "node:test";
import { encodeConfChange, makeConfChange, makeConfState } from "../../../core/proto/index.ts";
import { ConfChangeType, EntryType, newEntry } from "../../../core/raft/index.ts";
import { forceNewCluster } from "./force-new-cluster.ts";

test("a learner is rejected with a clear error, unless its promotion was committed", () => {
  const change = makeConfChange({ type: ConfChangeType.ConfChangeAddNode, nodeId: 2n });
  const promotion = Object.assign(newEntry(EntryType.EntryConfChange, encodeConfChange(change)), {
    index: 6,
  });
  const base = makeConfState({ voters: [1n], learners: [2n] });
  const force = (commit: number) =>
    forceNewCluster(
      2n,
      base,
      { hardState: { term: 1, vote: 0n, commit }, entries: [promotion] },
      0,
    );
  assert.throws(() => force(5), /needs a voter, but this member is a learner/);
  assert.equal(force(6).added.length, 1);
});
