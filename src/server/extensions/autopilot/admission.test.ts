import assert from "node:assert/strict";
import { test } from "node:test";
import { decideEmpty, type EmptyView } from "./admission.ts";
import { answersOf, empty, rules, running, urlOf } from "./autopilot.fixture.ts";
import { encodeReport, parseReport } from "./report.ts";
import type { Answers } from "./survey.ts";

function stepOf(answers: Answers, more: Partial<EmptyView> = {}): string {
  const step = decideEmpty({ self: empty("a", "abc"), answers, rules, listenedMs: 5000, ...more });
  return step.kind === "wait" ? step.wait.what : step.kind;
}

const [b, c] = [empty("b", "abc"), empty("c", "abc")];

test("the first member by name bootstraps the cluster when all members are empty and have the same list", () => {
  assert.equal(stepOf(answersOf([b, c])), "propose");
  assert.match(stepOf(answersOf([empty("a", "abc"), c]), { self: b }), /a will bootstrap/);
  assert.match(stepOf(answersOf([b, empty("c", "abcd")])), /the flags of a differ from those of c/);
});

test("no cluster is bootstrapped while any member may have data", () => {
  assert.match(stepOf(answersOf([b], "c")), /may have data: http:\/\/c:2380/);
  assert.match(stepOf(answersOf([b, c], "x")), /may have data: http:\/\/x:2380/);
  assert.match(stepOf(answersOf([b], "", "c")), /without the autopilot/);
  assert.match(stepOf(answersOf([b, { ...c, isEmpty: false }])), /c has data/);
  assert.match(stepOf(answersOf([b, { ...c, hasOldData: true }])), /c has files/);
  assert.match(stepOf(answersOf([b, running("c", "abc", "c")])), /is waiting to be added/);
  const existing = { rules: { ...rules, mayBootstrap: false } };
  assert.match(stepOf(answersOf([b, c]), existing), /state is existing/);
});

test("a member listens before it bootstraps, and polls every member again after the last one has appeared", () => {
  const answers = answersOf([b, c]);
  assert.match(stepOf(answers, { listenedMs: 1999 }), /a will bootstrap/);
  answers.set(urlOf("c"), { kind: "report", report: c, sinceMs: 60_100, askedMs: 60_500 });
  assert.match(stepOf(answers), /a will bootstrap/);
});

test("two members with the same name do not bootstrap a cluster", () => {
  const twin = empty("b", "abc", { peerUrls: [urlOf("x")] });
  assert.match(stepOf(answersOf([b, c, twin])), /2 members are using the name b/);
});

test("a report survives a round trip, and a malformed one is rejected", () => {
  const report = running("a", "ab", "aB", { id: 2n ** 64n - 1n });
  const text = encodeReport(report);
  assert.deepEqual(parseReport(text), report);
  const broken = [
    "",
    "null",
    "{}",
    text.replace("http:", "ftp:"),
    text.replace(/"id":"f+"/, '"id":1'),
  ];
  for (const one of broken) assert.equal(parseReport(one), undefined, one);
});
