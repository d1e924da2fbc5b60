import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { id64Hex } from "../../base/index.ts";
import { memberJson } from "../../core/membership/index.ts";
import { nodeHost } from "../../io/host/node/index.ts";
import type { AskPeer } from "../../io/rafthttp/index.ts";
import { FoundingMonitor } from "./founding-monitor.ts";

const ids = [1n, 2n, 3n];

const membersWith = (published: readonly bigint[]) =>
  ids.map((id) => ({
    id,
    name: `m${id}`,
    peerUrls: [`http://m${id}`],
    clientUrls: published.includes(id) ? ["url"] : [],
    isLearner: false,
  }));

/** Runs member 1 for ten election timeouts. No peer confirms a linearizable read. */
function run(context: TestContext, { lead = 1n, running = [2n, 3n], published = [2n, 3n] } = {}) {
  context.mock.timers.enable({ apis: ["setTimeout"] });
  const events: string[] = [];
  let nowMs = 0;
  const member = { lead, isLeader: lead === 1n, term: 3, committedIndex: 9, isStopped: false };
  const server = {
    member,
    memberId: 1n,
    clusterId: 1n,
    clock: { after: nodeHost.clock.after.bind(nodeHost.clock), nowMs: () => nowMs },
    options: { heartbeatMs: 100, electionMs: 1000 },
    cluster: { members: () => membersWith(ids) },
    log: { warn() {}, error: () => events.push("logs") },
    checkSnapshotsWith() {},
  };
  const body = Buffer.from(
    `[${membersWith(published)
      .map((one) => memberJson(one))
      .join()}]`,
  );
  const ask: AskPeer = ({ url }, done) => {
    const answers = running.some((id) => url === `http://m${id}/members`);
    done(answers ? { status: 200, header: () => id64Hex(1n), body } : new Error("no answer"));
    return () => {};
  };
  new FoundingMonitor(server as never, ask).start(
    () => events.push("publishes"),
    ({ name }) => {
      member.isStopped = true;
      events.push(name);
    },
  );
  for (; nowMs < 10_000; nowMs += 100) context.mock.timers.tick(100);
  return events;
}

test("a leader that commits nothing ends when a quorum has no record of it", (context) => {
  assert.deepEqual(run(context), ["FoundedAnewError"]);
});

test("a follower of such peers waits for their proof, and does not publish itself", (context) => {
  assert.deepEqual(run(context, { lead: 2n }), ["logs"]);
});

test("a leader only logs while such peers are no quorum", (context) => {
  assert.deepEqual(run(context, { running: [2n] }), ["publishes", "logs"]);
});

test("a leader stays for empty peers, which are waiting for its data", (context) => {
  assert.deepEqual(run(context, { published: [] }), ["publishes"]);
});
