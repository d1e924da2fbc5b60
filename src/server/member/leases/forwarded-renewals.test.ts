import assert from "node:assert/strict";
import { test } from "node:test";
import { errors } from "../../../core/errors/index.ts";
import {
  decodeLeaseKeepAliveRequest,
  encodeLeaseKeepAliveResponse,
  makeLeaseKeepAliveResponse,
} from "../../../core/proto/index.ts";
import { ForwardedRenewals } from "./forwarded-renewals.ts";
import type { LeaderForwarding } from "../cluster/leader-forwarding.ts";

/** Creates a leader that responds only when the test calls `answer`. */
function leader(): { renewals: ForwardedRenewals; asked: bigint[]; answer: () => void } {
  const asked: bigint[] = [];
  const answers: (() => void)[] = [];
  const forwarding: Pick<LeaderForwarding, "ask"> = {
    ask: (question, read, done) => {
      asked.push(decodeLeaseKeepAliveRequest(question.body!).ID);
      const body = encodeLeaseKeepAliveResponse(makeLeaseKeepAliveResponse({ TTL: 15 }));
      const answer = { status: 200, header: () => "", body };
      answers.push(() => done(read(answer) ?? errors.timeout()));
    },
  };
  const renewals = new ForwardedRenewals(forwarding as LeaderForwarding);
  return { renewals, asked, answer: () => answers.shift()!() };
}

test("waiting renewals of the same lease are merged into one request", () => {
  const { renewals, asked, answer } = leader();
  const answers: string[] = [];
  const renew = (id: number, name: string, isAbandoned = false): void =>
    renewals.renew(
      BigInt(id),
      (outcome) => void answers.push(`${name}: ${String(outcome)}`),
      () => isAbandoned,
    );
  const atOnce = 128;
  for (let id = 1; id <= atOnce; id++) renew(id, `${id}`);
  renew(1, "1 again");
  renew(1, "1, gone", true);
  renew(1, "1 once more");
  assert.equal(asked.length, atOnce, "the leader is not asked for more at a time");
  answer();
  assert.deepEqual([asked.slice(atOnce), answers], [[1n], ["1: 15"]]);
  for (let id = 2; id <= atOnce; id++) answer();
  answers.length = 0;
  answer();
  assert.deepEqual(answers, ["1 again: 15", "1 once more: 15"]);
  assert.equal(asked.length, atOnce + 1);
});
