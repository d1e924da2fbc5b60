import assert from "node:assert/strict";
import { test } from "node:test";
import type { ChangeRequest } from "../../member/index.ts";
import { answersOf, empty, idOf, rules, running, urlOf } from "./autopilot.fixture.ts";
import { addedIdOf, objectionTo } from "./manual-changes.ts";
import { reconcile } from "./reconcile.ts";
import type { Report } from "./report.ts";

const viewOf = ([self, ...others]: Report[], connected: string, silent = "") => ({
  self: self!,
  answers: answersOf(others, silent),
  rules,
  connected: new Set(Array.from(connected, idOf)),
  caughtUp: new Set<bigint>(),
});

/** The report of a member that knows `name` only from `member add`. */
function withAdded(report: Report, name: string, leaderId = idOf("a")): Report {
  const members = report.cluster!.members.map((one) =>
    one.name === name ? { ...one, name: "" } : one,
  );
  return { ...report, cluster: { ...report.cluster!, members, leaderId } };
}

const three = Array.from("abc", (name) => running(name, "abc", "abc"));

test("a listed member that runs is not removed, but a stopped or a dropped one is", () => {
  const remove = (name: string): ChangeRequest => ({ kind: "remove", id: idOf(name) });
  for (const name of "ac")
    assert.match(objectionTo(remove(name), viewOf(three, "bc"))!, /would add it again: stop it/);
  assert.equal(objectionTo(remove("c"), viewOf(three, "b")), undefined);
  assert.equal(objectionTo(remove("x"), viewOf(three, "bc")), undefined);
  const dropper = running("a", "ab", "abc", { dropped: ["c"] });
  assert.equal(objectionTo(remove("c"), viewOf(three.with(0, dropper), "bc")), undefined);
});

test("a running member's URLs are updated only to those at which it runs", () => {
  const update = (to: string): ChangeRequest => ({
    kind: "update",
    id: idOf("c"),
    peerUrls: [urlOf(to)],
  });
  assert.match(objectionTo(update("x"), viewOf(three, "bc"))!, /c is running at http:\/\/c:2380/);
  assert.equal(objectionTo(update("c"), viewOf(three, "bc")), undefined);
  assert.equal(objectionTo(update("x"), viewOf(three, "b")), undefined);
});

test("no voter is added or promoted beyond --quorate-autopilot-voters", () => {
  const objections = (voters: number): boolean[] => {
    const view = viewOf(
      Array.from("abc", (name) => running(name, "abc", "abC", { voters })),
      "bc",
    );
    const requests: ChangeRequest[] = [
      { kind: "add", isLearner: false },
      { kind: "add", isLearner: true },
      { kind: "promote", id: idOf("c") },
    ];
    return requests.map((request) => objectionTo(request, view) !== undefined);
  };
  assert.deepEqual(objections(2), [true, false, true]);
  for (const voters of [0, 3]) assert.deepEqual(objections(voters), [false, false, false]);
});

test("an empty member takes an added id only if nobody can have run under it", () => {
  const [a, b] = three as [Report, Report];
  const idFrom = (...reports: Report[]): bigint | undefined =>
    addedIdOf(empty("c", "abc"), reports);
  assert.equal(idFrom(withAdded(a, "c")), idOf("c"));
  assert.equal(idFrom(withAdded(a, "c", 0n), withAdded(b, "c", 0n)), idOf("c"));
  assert.equal(idFrom(withAdded(a, "c", 0n)), undefined);
  assert.equal(idFrom(withAdded(a, "c"), b), undefined);
  assert.equal(idFrom(withAdded(a, "b")), undefined);
});

test("the leader keeps an added place", () => {
  const decide = (list: string, others: Report[], silent = "") => {
    const members = Array.from("abc", (name) => withAdded(running(name, list, "abcd"), "d"));
    return reconcile(viewOf([...members, ...others], "bc", silent));
  };
  assert.equal(decide("abcd", [empty("d", "abcd")]).change, undefined);
  const { change, waits } = decide("abc", [], "d");
  assert.equal(change, undefined);
  assert.deepEqual(
    waits.map(({ advice }) => advice),
    ["start it, or run: etcdctl member remove 64"],
  );
});
