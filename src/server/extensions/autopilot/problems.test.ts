import assert from "node:assert/strict";
import { test } from "node:test";
import { answersOf, rules, running, urlOf } from "./autopilot.fixture.ts";
import { reconcile } from "./reconcile.ts";
import type { Report } from "./report.ts";
import type { Answers } from "./survey.ts";
import { observeMembers } from "./member-observations.ts";
import { leaderlessWait } from "./waits.ts";

function waitsOf(self: Report, answers: Answers): string {
  const { waits } = reconcile({ self, answers, rules, connected: new Set(), caughtUp: new Set() });
  return waits.map(({ what, advice }) => `${what}: ${advice}`).join("\n");
}

const [a, b] = [running("a", "ab", "ab"), running("b", "ab", "ab")];

test("a member with a mistyped address is not called absent", () => {
  const answers = answersOf([b], "x");
  answers.set(urlOf("b"), {
    ...answers.get(urlOf("b"))!,
    report: { ...b, peerUrls: [urlOf("x")] },
  });
  assert.equal(
    waitsOf(a, answers),
    "b responds at http://b:2380, but not at its advertised URL http://x:2380: " +
      "correct its --initial-advertise-peer-urls",
  );
});

test("a member's second address is not reported as a problem", () => {
  const answers = answersOf([b]);
  answers.set(urlOf("x"), answers.get(urlOf("b"))!);
  answers.set(urlOf("y"), { ...answers.get(urlOf("b"))!, report: a });
  assert.equal(waitsOf(a, answers), "");
});

test("two members with one name are reported", () => {
  const waits = waitsOf(a, answersOf([{ ...b, name: "a" }]));
  assert.match(waits, /two members are named a: http:\/\/a:2380, http:\/\/b:2380/);
});

test("a member that lists only itself is reported before and after it bootstraps a second cluster", () => {
  assert.match(waitsOf(a, answersOf([running("b", "b", "ab")])), /b lists only itself/);
  const caller = { ...b, cluster: { ...b.cluster!, clusterId: 2n } };
  assert.match(
    waitsOf(running("a", "a", "a"), answersOf([caller])),
    /^b and a belong to different clusters: copy the data of both sides/,
  );
});

test("the chart's advice says to remove an annotation that was already used before restarting", () => {
  const self = running("a", "abc", "abc", { isForceSpent: true });
  const { chartAdvice } = leaderlessWait(observeMembers(self.cluster!, self, answersOf([], "bc")));
  assert.match(chartAdvice!, /without its annotation.*then restart/);
});
