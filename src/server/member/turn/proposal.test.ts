import assert from "node:assert/strict";
import { test } from "node:test";
import { EntryType } from "../../../core/raft/index.ts";
import { Proposal } from "./proposal.ts";

function waiting(): Proposal {
  const about = { kind: "put", suffix: 1, sinceMs: 0 } as const;
  const proposal = new Proposal({ finished: () => {} }, about, () => {});
  proposal.wait(EntryType.EntryNormal, Uint8Array.of(1));
  return proposal;
}

test("a write whose connection has closed may still reach the present leader, but no later one", () => {
  const proposal = waiting();
  proposal.abandon({ untilMs: 1000, term: 7 });
  assert.deepEqual(
    [7, 8].map((term) => proposal.isWanted({ nowMs: 5, term })),
    [true, false],
  );
});

test("a write that an earlier leader has lost is not repeated once its connection has closed", () => {
  const proposal = waiting();
  proposal.enterRaft(6);
  proposal.abandon({ untilMs: 1000, term: 7 });
  proposal.waitAgain();
  assert.equal(proposal.isWanted({ nowMs: 5, term: 7 }), false);
});
