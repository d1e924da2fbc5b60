import assert from "node:assert/strict";
import { test } from "node:test";
import { errors } from "../../../core/errors/index.ts";
import { OpenProposals } from "./open-proposals.ts";
import { Proposal } from "./proposal.ts";

test("proposals that finish out of order are settled once, and the others can still be found", () => {
  const open = new OpenProposals();
  const host = { finished: () => open.countFinished() };
  const answered: number[] = [];
  for (let suffix = 1; suffix <= 3000; suffix++) {
    open.add(new Proposal(host, { kind: "put", suffix, sinceMs: 0 }, () => answered.push(suffix)));
  }
  for (const proposal of open.all().toReversed()) {
    if (proposal.suffix % 1000 === 1) continue;
    proposal.finish(errors.timeout());
    proposal.finish(errors.stopped());
  }
  assert.deepEqual([open.size, answered.length], [3, 2997]);
  assert.deepEqual(
    open.all().map(({ suffix }) => open.find(suffix)?.suffix),
    [1, 1001, 2001],
  );
  assert.equal(open.find(2999), undefined, "an old proposal does not keep the finished ones");
  assert.equal(open.find(5000), undefined);
});
