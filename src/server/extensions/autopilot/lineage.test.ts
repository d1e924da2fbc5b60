import assert from "node:assert/strict";
import { test } from "node:test";
import { decideEmpty } from "./admission.ts";
import { answersOf, empty, idOf, rules, running, urlOf } from "./autopilot.fixture.ts";
import { encodeReport, parseReport, type Report, type Restore } from "./report.ts";
import { currentSplit, isSplitOver, standingOf } from "./standing.ts";

function member(
  name: string,
  members: string,
  clusterId: bigint,
  more: Partial<Report> = {},
): Report {
  const report = running(name, "abcde", members, { forks: [], ...more });
  return { ...report, cluster: { ...report.cluster!, clusterId } };
}

const restoreAt = (wallMs: number, clusterIds: string[], machines = "abcde"): Restore => ({
  wallMs,
  clusterIds,
  peerUrls: Array.from(machines, urlOf),
});

const forcedAt = (wallMs: number): Partial<Report> => ({ forks: [{ id: 1n, wallMs, index: 9 }] });

function judged(self: Report, ...others: Report[]): string {
  const answers = answersOf(others.map((report) => parseReport(encodeReport(report))!));
  const standing = standingOf({ self, answers, isRefused: false, holdsNothingAfter: () => false });
  return standing.kind === "split" && standing.isReplaced ? "replaced" : standing.kind;
}

const restored = member("a", "a", 2n, { restore: restoreAt(100, ["1"]) });
const old = (name: string, more: Partial<Report> = {}): Report => member(name, "abcde", 1n, more);

test("returning members stop, however many they are, and the restored member continues", () => {
  assert.equal(judged(restored, old("b"), old("c"), old("d"), old("e")), "member");
  assert.equal(judged(old("b"), restored, old("c"), old("d"), old("e")), "replaced");
});

test("a second restore replaces the first, whether it names the first or only came later", () => {
  for (const restore of [restoreAt(50, ["1", "2"]), restoreAt(200, ["1"])]) {
    const second = member("e", "e", 3n, { restore });
    const first = ["a", "b"].map((name) => member(name, "ab", 2n, { restore: restored.restore }));
    assert.equal(judged(second, ...first), "member");
    assert.equal(judged(first[0]!, second, first[1]!), "replaced");
  }
});

test("a staging copy does not stop production, by its record or by its size", () => {
  const restore = restoreAt(100, ["1"], "cde");
  const staging = ["c", "d", "e"].map((name) => member(name, "cde", 2n, { restore }));
  assert.equal(judged(member("a", "ab", 1n), ...staging), "member");
});

test("a restore does not replace a cluster that began on its machines afterwards", () => {
  const later = ["b", "c"].map((name) => member(name, "bc", 7n));
  assert.equal(judged(later[0]!, restored, later[1]!), "member");
  assert.equal(judged(restored, ...later), "split");
});

test("a force after the restore goes back to the old data, and a force before it does not", () => {
  assert.equal(judged(old("b", forcedAt(99)), restored), "replaced");
  const chosen = member("b", "b", 1n, forcedAt(101));
  assert.equal(judged(chosen, restored), "member");
  assert.equal(judged(restored, chosen), "replaced");
  assert.equal(judged(chosen, { ...restored, ...forcedAt(102) }), "replaced");
});

test("a replaced member does not resume when the restored member loses its disk", () => {
  const split = { own: old("b").cluster!, other: restored.cluster! };
  const stopped = { ...old("b"), cluster: undefined, split };
  const wiped = answersOf([empty("a", "abcde")]);
  assert.equal(isSplitOver(stopped, wiped), true);
  const replaced = { ...stopped, split: currentSplit(stopped, answersOf([restored])) };
  assert.equal(isSplitOver(replaced, wiped), false);
});

test("an empty member copies the record when it joins, and does not join a replaced cluster", () => {
  const self = empty("c", "abcde", { id: idOf("c") });
  const decide = (...reports: Report[]) =>
    decideEmpty({ self, answers: answersOf(reports), rules, listenedMs: 0 });
  assert.equal(decide(restored, old("b")).kind, "wait");
  const step = decide(member("a", "aC", 2n, { restore: restored.restore }));
  assert.deepEqual(step.kind === "join" && step.restore, restored.restore);
});
