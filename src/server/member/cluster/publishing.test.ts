import assert from "node:assert/strict";
import { test } from "node:test";
import { errors } from "../../../core/errors/index.ts";
import type { Cluster } from "../../../core/membership/index.ts";
import type { Settled } from "../turn/raft-loop.ts";
import { publish, type PublishingDeps } from "./publishing.ts";
import { recordingLog, type Line, testServer } from "../member.fixture.ts";

function publishing() {
  const { clock } = testServer();
  const settles: ((outcome: Settled) => void)[] = [];
  const record = { name: "", clientUrls: [] as readonly string[] };
  const lines: Line[] = [];
  const member = {
    settings: { id: 7n, requestTimeoutMs: 7000, electionMs: 1000 },
    lead: 0n,
    isStopped: false,
    propose: (
      _owner: string,
      _kind: string,
      _bytes: Uint8Array,
      settle: (outcome: Settled) => void,
    ) => void settles.push(settle),
  };
  let done = 0;
  const { snapshotInstalled } = publish(
    {
      loop: member as unknown as PublishingDeps["loop"],
      cluster: { member: () => record } as unknown as Cluster,
      clusterId: 1n,
      clock,
      log: recordingLog(lines),
      name: "m1",
      clientUrls: ["http://a:1", "http://b:2"],
    },
    () => done++,
  );
  return { settles, record, snapshotInstalled, clock, times: () => done, loop: member };
}

test("a member is published as soon as a received snapshot contains its attributes", () => {
  const { settles, record, snapshotInstalled, clock, times } = publishing();
  assert.equal(settles.length, 1);
  snapshotInstalled();
  assert.equal(times(), 0, "the snapshot knows nothing of it");
  record.name = "m1";
  record.clientUrls = ["http://a:1"];
  snapshotInstalled();
  assert.equal(times(), 0, "it has other URLs there");
  record.clientUrls = ["http://a:1", "http://b:2"];
  snapshotInstalled();
  snapshotInstalled();
  assert.equal(times(), 1);
  settles[0]!(errors.timeout());
  clock.advance(10_000);
  assert.equal(settles.length, 1, "it is not published again");
  assert.equal(times(), 1);
});

test("a failed attempt is retried after a pause", () => {
  const { settles, clock, times } = publishing();
  settles[0]!(errors.timeout());
  assert.equal(settles.length, 1);
  clock.advance(500);
  assert.equal(settles.length, 2);
  settles[1]!({ revision: 1 } as Settled);
  assert.equal(times(), 1);
});

test("a proposal that may have been lost on its way to the leader is repeated before it times out", () => {
  const { settles, clock, times, loop } = publishing();
  clock.advance(4000);
  assert.equal(settles.length, 1, "without a leader, the first proposal is still waiting");
  loop.lead = 8n;
  clock.advance(2000);
  assert.equal(settles.length, 1);
  clock.advance(1000);
  assert.equal(settles.length, 2);
  settles[0]!(errors.timeout());
  clock.advance(500);
  assert.equal(settles.length, 2, "only the latest attempt is retried");
  settles[1]!({ revision: 1 } as Settled);
  clock.advance(10_000);
  assert.deepEqual([settles.length, times()], [2, 1]);
});
