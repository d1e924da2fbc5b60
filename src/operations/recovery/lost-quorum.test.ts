import assert from "node:assert/strict";
import { test } from "node:test";
import { id64FromHex } from "../../base/index.ts";
import type { Peer, RunningPeer } from "../machine/index.ts";
import type { LocalMember } from "./local-member.ts";
import { lostQuorum } from "./lost-quorum.ts";
import type { WithStore } from "./restore.ts";

const urlOf = (name: string): string => `https://${name}:2380`;
/** Five voters and the learner f. */
const members = ["a", "b", "c", "d", "e", "f"].map((name) => ({
  id: id64FromHex(name),
  name,
  peerUrls: [urlOf(name)],
  clientUrls: [],
  isLearner: name === "f",
}));

const running = (name: string, more: Partial<RunningPeer> = {}): RunningPeer => ({
  kind: "running",
  name,
  url: urlOf(name),
  clusterId: "1",
  members,
  hasLeader: false,
  isReady: true,
  isLearner: name === "f",
  revision: 10,
  commitIndex: 20,
  ...more,
});

/** Every member that is not given is silent. */
function propose(
  [self, ...answers]: readonly Peer[],
  lost: string,
  { acceptsLoss = false, withStore = undefined as WithStore | undefined } = {},
) {
  const others = members
    .filter(({ name }) => name !== self!.name)
    .map(
      ({ name }): Peer =>
        answers.find((one) => one.name === name) ?? {
          kind: "silent",
          name,
          url: urlOf(name),
          reason: "i/o timeout",
        },
    );
  const member = { config: { forceNewCluster: false } } as LocalMember;
  const situation = {
    member,
    self: self!,
    others,
    interrupted: undefined,
    finished: undefined,
    isAgain: false,
    found() {},
  };
  return lostQuorum({ lost: lost.split(""), acceptsLoss, withStore }).propose(situation);
}

test("no flag forces a learner, or forces beside a quorum, a newer voter or a member that nobody named", async () => {
  const a = running("a");
  const unknown: Peer = { kind: "unknown", name: "b", url: urlOf("b"), reason: "bad certificate" };
  for (const [peers, lost, reason] of [
    [[running("f")], "abcde", /f is a learner/],
    [[a, running("b", { hasLeader: true })], "cdef", /has a quorum: b can see a leader/],
    [[a, running("b"), running("c")], "def", /3 of 5 voters run with their data/],
    [[a, running("b", { revision: 11 })], "cdef", /b has newer data than a/],
    [[a, running("b", { commitIndex: 21 })], "cdef", /b has newer data than a/],
    [[a, running("b")], "bcdef", /not lost while it answers/],
    [[a, unknown], "bcdef", /what b holds is unknown: bad certificate/],
    [[a], "cdef", /b may have newer data/],
    [[a], "abcdef", /not "a"/],
  ] as const)
    await assert.rejects(propose(peers, lost, { acceptsLoss: true }), reason);
});

test("the newest of several survivors is forced, and so is either of two equal ones", async () => {
  const empty: Peer = { kind: "empty", name: "c", url: urlOf("c") };
  for (const other of [running("b"), running("b", { revision: 9, lastIndex: 99 })]) {
    const proposal = await propose([running("a", { lastIndex: 20 }), other, empty], "def");
    assert.match(JSON.stringify(proposal), /Writes after revision 10/);
  }
});

test("a newer learner, or a backup that cannot be read, needs --accept-loss", async () => {
  const withStore: WithStore = () => Promise.reject(new Error("503"));
  const peers = [running("a"), running("f", { revision: 12 })];
  const doubts = /learner f has revision 12[^]*may be newer, but cannot be read: 503/;
  await assert.rejects(propose(peers, "bcde", { withStore }), doubts);
  assert.match(
    JSON.stringify(await propose(peers, "bcde", { withStore, acceptsLoss: true })),
    doubts,
  );
});

test("a member that has stopped serving because of a split is told the way on", async () => {
  const self: Peer = { kind: "split", name: "a", url: urlOf("a"), otherSide: ["b"] };
  await assert.rejects(propose([self], "bcde"), /stop b and run quorate recover disk there/);
});
