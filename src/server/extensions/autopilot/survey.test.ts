import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { ManualClock } from "../../../../test/support/manual-clock.ts";
import { waitMsMax } from "../../../../test/support/wait-limit.ts";
import { PeerClient } from "../../../io/http/index.ts";
import { type AskPeer, peerAsker } from "../../../io/rafthttp/index.ts";
import { encodeReport, type Report } from "./report.ts";
import { Survey } from "./survey.ts";

const reportAt = (peerUrl: string): Report => ({
  name: "b",
  peerUrls: [peerUrl],
  token: "",
  list: [],
  dropped: [],
  voters: 3,
  rejoins: false,
  isEmpty: true,
  id: 2n,
  hasOldData: false,
  forks: [],
});

/** Polls a server three times, and returns how many connections that took. Undefined responds with 404. */
async function connectionsFor(
  respond: (url: string) => Report | undefined,
  { hasCalled = false } = {},
): Promise<number> {
  let connections = 0;
  await using server = createServer((_, response) => {
    const report = respond(url);
    response.writeHead(report === undefined ? 404 : 200).end(report && encodeReport(report));
  });
  server.on("connection", () => connections++);
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = new PeerClient({ dialTimeoutMs: waitMsMax });
  using _ = { [Symbol.dispose]: () => client.close() };
  const clock = new ManualClock();
  const survey = new Survey({ clock, electionMs: 1000 });
  if (hasCalled) survey.noteCaller(url);
  for (let poll = 0; poll < 3; poll++) {
    await new Promise((polled) => {
      const ask: AskPeer = (question, done) =>
        peerAsker(client, clock)(question, (answer) => {
          done(answer);
          setImmediate(polled);
        });
      survey.poll(ask, reportAt("http://a:2380"), [url]);
    });
    assert.notEqual(survey.answers.get(url)?.kind, "silent");
  }
  return connections;
}

test("a connection to the member that advertises the polled URL is kept", async () => {
  assert.equal(await connectionsFor(reportAt, { hasCalled: true }), 1);
});

test("a connection is kept if only the membership records the polled URL for its member", async () => {
  const moved = (url: string): Report => {
    const members = [{ id: 2n, name: "b", peerUrls: [url], clientUrls: [], isLearner: false }];
    const position = { leaderId: 0n, lastTerm: 0, lastIndex: 0, removedId: 0n };
    const cluster = { clusterId: 9n, members, isReady: true, ...position };
    return { ...reportAt("http://b:2380"), isEmpty: false, cluster };
  };
  assert.equal(await connectionsFor(moved), 1);
});

test("a connection that leads to another member is closed", async () => {
  assert.equal(await connectionsFor(() => reportAt("http://c:2380")), 3);
});

test("a connection to a server without the autopilot is closed only if an autopilot has that URL", async () => {
  assert.equal(await connectionsFor(() => undefined), 1);
  assert.equal(await connectionsFor(() => undefined, { hasCalled: true }), 3);
});
