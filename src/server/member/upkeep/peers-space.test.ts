import assert from "node:assert/strict";
import { test } from "node:test";
import { encodeUtf8, id64Hex } from "../../../base/index.ts";
import type { Member } from "../../../core/membership/index.ts";
import type { AskPeer, PeerAnswer } from "../../../io/rafthttp/index.ts";
import { askOthersSpace } from "./peers-space.ts";

const clusterId = 77n;

const response = (status: number, text = "", cluster = clusterId): PeerAnswer => ({
  status,
  body: encodeUtf8(text),
  header: () => id64Hex(cluster),
});

/** What is at a peer's URL. One that is "slow" has not responded yet. */
const responses = {
  yes: response(200, "yes"),
  no: response(200, "no"),
  unready: response(200, "not ready"),
  go: response(404, "404 page not found"),
  opening: response(503),
  foreign: response(200, "yes", 78n),
  down: new Error("connection refused"),
  slow: undefined,
} as const;

/** Each peer is the list of its URLs, with spaces between them. */
function resultOf(peers: readonly string[], { hasAlarm = false, learners = 0 } = {}): string {
  const members = ["self", ...peers].map((urls, at): Member => ({
    id: BigInt(at + 1),
    name: "",
    clientUrls: [],
    peerUrls: urls.split(" ").map((name) => `http://${name}`),
    isLearner: at > peers.length - learners,
  }));
  const pending: (() => void)[] = [];
  const ask: AskPeer = ({ url }, done) => {
    const answer = responses[new URL(url).host as keyof typeof responses];
    if (answer !== undefined) pending.push(() => done(answer));
    return () => {};
  };
  const results: string[] = [];
  const question = { ask, memberId: 1n, clusterId, members, hasAlarm, timeoutMs: 1000 };
  askOthersSpace(question, ({ space }) => results.push(space));
  for (const respond of pending) respond();
  assert.ok(results.length <= 1);
  return results[0] ?? "unknown";
}

test("the others have space only if those that say so are a quorum of all voters", () => {
  assert.equal(resultOf([]), "no");
  assert.equal(resultOf(["yes"]), "no");
  assert.equal(resultOf(["yes", "yes"]), "yes");
  assert.equal(resultOf(["yes", "no"]), "no");
  assert.equal(resultOf(["yes", "yes", "no"]), "no");
  assert.equal(resultOf(["yes", "yes", "no", "yes"]), "yes");
  assert.equal(resultOf(["yes", "no", "yes"], { learners: 1 }), "no");
});

test("a silent peer, and one of another cluster, has no space", () => {
  for (const peer of ["down", "opening", "foreign"]) assert.equal(resultOf(["yes", peer]), "no");
  assert.equal(resultOf(["yes", "down yes"]), "yes");
});

test("a peer that does not know the question has space, unless NOSPACE is raised", () => {
  assert.equal(resultOf(["go", "go"]), "yes");
  assert.equal(resultOf(["go", "go"], { hasAlarm: true }), "no");
  // A member whose log is full cannot learn that the alarm has ended.
  assert.equal(resultOf(["yes", "yes"], { hasAlarm: true }), "yes");
});

test("a peer that is not ready counts only against a refusal", () => {
  assert.equal(resultOf(["yes", "unready"]), "not ready");
  assert.equal(resultOf(["no", "unready"]), "no");
});

test("a slow peer is awaited only if its response matters", () => {
  assert.equal(resultOf(["yes", "slow"]), "unknown");
  assert.equal(resultOf(["no", "slow"]), "no");
  assert.equal(resultOf(["yes", "slow", "yes", "yes"]), "yes");
});
