import assert from "node:assert/strict";
import { test } from "node:test";
import { answersOf, empty, idOf, rules, running, urlOf } from "./autopilot.fixture.ts";
import { reconcile } from "./reconcile.ts";
import type { Report } from "./report.ts";

/** The leader's change, or else its waits. Its own report comes first. */
function decided(
  [self, ...others]: Report[],
  { silent = "", plain = "", caughtUp = "", unconnected = "" } = {},
): string {
  const { change, waits } = reconcile({
    self: self!,
    answers: answersOf(others, silent, plain),
    rules,
    connected: new Set([
      ...others.filter(({ name }) => !unconnected.includes(name)).map(({ id }) => id),
      ...Array.from(plain, idOf),
    ]),
    caughtUp: new Set(Array.from(caughtUp, idOf)),
  });
  return change ? `${change.kind} ${change.name}` : waits.map(({ what }) => what).join("; ");
}

const all = (names: string, list: string, members: string, more?: Partial<Report>): Report[] =>
  Array.from(names, (name) => running(name, list, members, more));

test("a wiped voter is removed, added as a learner, and promoted when it has caught up", () => {
  assert.equal(decided([...all("ab", "abc", "abc"), empty("c", "abc")]), "remove c");
  assert.equal(decided([...all("ab", "abc", "ab"), empty("c", "abc")]), "add c");
  assert.match(decided(all("abc", "abc", "abC")), /promoted when they have caught up: c/);
  assert.equal(decided(all("abc", "abc", "abC"), { caughtUp: "c" }), "promote c");
  assert.equal(decided(all("abc", "abc", "abc")), "");
});

test("a member that is only down stays", () => {
  assert.match(
    decided(all("ab", "abc", "abc"), { silent: "c" }),
    /^these members are not responding: c$/,
  );
});

test("a newcomer joins before the others list it, and stays", () => {
  assert.equal(decided([...all("abc", "abc", "abc"), empty("d", "abcd")]), "add d");
  const grown = [...all("abc", "abc", "abcd"), running("d", "abcd", "abcd")];
  assert.match(decided(grown), /^the --initial-cluster of a differs from that of d$/);
});

test("a dropped name stays out unless it has --quorate-autopilot-rejoin", () => {
  const shrunk = all("abc", "abc", "abc", { dropped: ["d"] });
  assert.match(decided([...shrunk, empty("d", "abcd")]), /removed from the --initial-cluster of a/);
  assert.equal(decided([...shrunk, empty("d", "abcd", { rejoins: true })]), "add d");
  const back = all("abc", "abc", "abcd", { dropped: ["d"] });
  assert.equal(decided([...back, running("d", "abcd", "abcd")]), "remove d");
  assert.match(decided([...back, running("d", "abcd", "abcd", { rejoins: true })]), /differs/);
});

test("surplus members are removed once all remaining members have the new list, and the leader is removed last", () => {
  const dropped = { dropped: ["a", "b"] };
  const early = [...all("abc", "abcd", "abcd"), running("d", "cd", "abcd", dropped)];
  assert.match(decided(early), /differs/);
  assert.equal(
    decided([...all("ab", "abcd", "abcd"), ...all("cd", "cd", "abcd", dropped)]),
    "remove b",
  );
  assert.equal(
    decided([running("a", "abcd", "acd"), ...all("cd", "cd", "acd", dropped)]),
    "transfer c",
  );
});

test("a member is not removed if that would lose the quorum, or before its replacement has joined", () => {
  const weak = decided(all("ade", "abc", "abcde"), { silent: "bc" });
  assert.match(weak, /e cannot be removed yet, because the cluster would lose its quorum/);
  assert.match(
    decided(all("abc", "abd", "abc"), { silent: "d" }),
    /c will be removed when a listed/,
  );
});

test("a mistyped name does not get a member removed, even while that member restarts", () => {
  const mistyped = running("a", "abx", "abc", { dropped: ["c"] });
  const waiting = /^c will be removed when a listed member takes its place/;
  assert.match(decided([mistyped, running("b", "abc", "abc")], { silent: "cx" }), waiting);
  const everywhere = all("abc", "abx", "abc", { dropped: ["c"] });
  assert.match(decided(everywhere, { silent: "x" }), waiting);
  assert.match(decided(everywhere, { silent: "x", unconnected: "c" }), waiting);
});

test("a surplus voter that is down goes when its successor has joined, or if it needs none", () => {
  const replaced = running("a", "abd", "abcD", { dropped: ["c"] });
  assert.equal(decided([replaced, ...all("bd", "abcd", "abcD")], { silent: "c" }), "remove c");
  const shrunk = running("a", "ab", "abc", { dropped: ["c"] });
  assert.equal(decided([shrunk, running("b", "abc", "abc")], { silent: "c" }), "remove c");
  assert.equal(decided(all("ab", "abx", "abc", { dropped: ["c"] }), { silent: "cx" }), "remove c");
});

test("a member of Go's etcd stays while it is listed or was never dropped", () => {
  assert.equal(decided(all("ab", "abc", "abcD"), { plain: "cd", caughtUp: "d" }), "");
  assert.equal(decided(all("ab", "ab", "abc", { dropped: ["c"] }), { plain: "c" }), "remove c");
});

test("newcomers wait for --max-learners, but not for a learner that is gone or unlisted", () => {
  const newcomer = empty("c", "abc");
  assert.match(decided([...all("ab", "abc", "aB"), newcomer]), /--max-learners is 1/);
  assert.equal(decided([running("a", "abc", "aB"), newcomer], { silent: "b" }), "remove b");
  assert.equal(
    decided([running("a", "abc", "aB"), running("b", "ac", "aB"), newcomer]),
    "remove b",
  );
});

test("duplicate names, different cluster tokens and other clusters are reported and left alone", () => {
  const members = all("ab", "abc", "ab");
  const elsewhere = { peerUrls: [urlOf("x")] };
  assert.match(
    decided([...members, empty("b", "abc", elsewhere)]),
    /a second process is using the name b/,
  );
  assert.match(
    decided([...members, empty("c", "abc", { token: "x" })]),
    /a different --initial-cluster-token/,
  );
  const c = running("c", "abc", "c");
  const foreign = { ...c, cluster: { ...c.cluster!, clusterId: 2n } };
  assert.match(decided([...members, foreign]), /c and a belong to different clusters/);
});

test("an empty member with the same name at another address replaces a lost member, but not a restarting one", () => {
  const changeWith = ({
    silentMs = 1000,
    waitedMs = 60_000,
    hasOldData = false,
    listedAt = "c",
  }): string | undefined => {
    const list = [...empty("a", "ab").list, { name: "c", peerUrls: [urlOf(listedAt)] }];
    const [self, b] = all("ab", "abc", "abc", { list });
    const report = empty("c", "abc", { peerUrls: [urlOf("x")], hasOldData });
    const answers = answersOf([b!])
      .set(urlOf("c"), { kind: "silent", sinceMs: -silentMs, askedMs: 0 })
      .set(urlOf("x"), { kind: "report", report, sinceMs: -waitedMs, askedMs: 0 });
    return reconcile({
      self: self!,
      answers,
      rules,
      connected: new Set([b!.id]),
      caughtUp: new Set(),
    }).change?.kind;
  };
  assert.equal(changeWith({}), undefined);
  assert.equal(changeWith({ hasOldData: true, silentMs: 3_600_000 }), undefined);
  assert.equal(changeWith({ waitedMs: 500 }), "remove");
  assert.equal(changeWith({ silentMs: rules.deadAfterMs }), "remove");
  assert.equal(changeWith({ listedAt: "x" }), "remove");
  const relisted = { hasOldData: true, listedAt: "x" };
  assert.equal(changeWith(relisted), undefined);
  assert.equal(changeWith({ ...relisted, silentMs: rules.deadAfterMs }), "remove");
});

test("a member that moves with its data, or is emptied at its address, does not wait", () => {
  const members = all("ab", "abc", "abc");
  const moved = running("c", "abc", "abc", { peerUrls: [urlOf("x")], hasOldData: true });
  assert.equal(decided([...members, moved], { silent: "c" }), "update c");
  assert.equal(decided([...members, empty("c", "abc", { hasOldData: true })]), "remove c");
});

test("of two empty namesakes, the one at the listed address is added", () => {
  const answers = answersOf([
    empty("b", "ab", { peerUrls: [urlOf("x")], id: 7n }),
    empty("b", "ab"),
  ]);
  const { change } = reconcile({
    self: running("a", "ab", "a"),
    answers,
    rules,
    connected: new Set(),
    caughtUp: new Set(),
  });
  assert.deepEqual(change?.peerUrls, [urlOf("b")]);
});
