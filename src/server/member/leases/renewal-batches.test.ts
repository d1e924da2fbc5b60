import assert from "node:assert/strict";
import { test } from "node:test";
import { errors } from "../../../core/errors/index.ts";
import {
  encodeLeaseKeepAliveResponse,
  makeLeaseKeepAliveResponse,
} from "../../../core/proto/index.ts";
import type { LeaderForwarding } from "../cluster/leader-forwarding.ts";
import { answerRenewalBatch, RenewalBatches, renewalBatchPath } from "./renewal-batches.ts";

/**
 * Returns a function that renews leases 1 to 8. A batch returns ten times the ID as the TTL, and
 * skips lease 7.
 */
function follower(batchStatus: number): (term: number) => { batches: number; outcomes: unknown[] } {
  const answers: (() => void)[] = [];
  const single = encodeLeaseKeepAliveResponse(makeLeaseKeepAliveResponse({ TTL: 1 }));
  let batches = 0;
  const ask: LeaderForwarding["ask"] = ({ path, body }, read, done) => {
    const answer = { status: 200, header: () => "", body: single };
    if (path === renewalBatchPath) {
      batches++;
      answer.status = batchStatus;
      answerRenewalBatch(
        body!,
        {
          renewBatch: (ids, renewed) => renewed(ids.map((id) => (id === 7n ? 0 : 10 * Number(id)))),
        },
        (bytes) => (answer.body = bytes as typeof single),
      );
    }
    answers.push(() => done(read(answer) ?? errors.timeout()));
  };
  const forwarding = { ask, term: 0 };
  const renewals = new RenewalBatches(forwarding as LeaderForwarding);
  return (term) => {
    forwarding.term = term;
    batches = 0;
    const outcomes: unknown[] = [];
    for (let at = 0; at < 8; at++) {
      renewals.renew(
        BigInt(at + 1),
        (outcome) => (outcomes[at] = outcome),
        () => false,
      );
    }
    while (answers.length > 0) answers.shift()!();
    return { batches, outcomes };
  };
}

test("a busy follower renews in batches, and individually for the leases that a batch skipped", () => {
  assert.deepEqual(follower(200)(1), { batches: 2, outcomes: [1, 1, 1, 1, 50, 60, 1, 80] });
});

test("a leader that does not support batches gets individual renewals for the rest of its term", () => {
  const renew = follower(404);
  const outcomes = [1, 1, 1, 1, 1, 1, 1, 1];
  assert.deepEqual(
    [1, 1, 2].map(renew),
    [2, 0, 2].map((batches) => ({ batches, outcomes })),
  );
});

test("when a batch times out, each of its renewals fails", () => {
  assert.deepEqual(new Set(follower(500)(1).outcomes.slice(4)), new Set([errors.timeout()]));
});
