// Each check of the life test fails on a planted fault, and passes without it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Doctor, expectFinding, expectNoFinding } from "./doctor.ts";
import { trendsOf } from "./growth.ts";
import type { Change } from "./history.ts";
import { Judge } from "./judge.ts";

const a2 = { key: "app/a", revision: 2, value: "x" };
const a3 = { key: "app/a", revision: 3, value: "y" };
const first = { key: "locks/l/2", revision: 4, value: "", createRevision: 4 };
const second = { key: "locks/l/1", revision: 5, value: "", createRevision: 5 };
const a6 = { key: "app/a", revision: 6, value: "z" };

/** The faults of a correct history up to revision 5, followed by `more`. */
function faultsOf(more: (judge: Judge) => void): string {
  const faults: string[] = [];
  const judge = new Judge((fault) => faults.push(fault));
  for (const change of [a2, a3, first, second] as Change[]) {
    judge.attempt([change]).acknowledged(change.revision);
    judge.witness(change.revision, [change]);
  }
  more(judge);
  return faults.join("\n");
}

test("the judge accepts correct answers", () => {
  const faults = faultsOf((judge) => {
    judge.read("reads", "app/", 5, [a3], 5);
    judge.follow("w", "app/", 1).saw([a2, a3]);
    judge.held("locks/l", first.key, 5);
    judge.hashed(5, [7, 7, 7]);
    judge.attempt([a6]).acknowledged(6);
    judge.restored(2, 102);
    judge.follow("w", "app/", 3).rolledBack();
    judge.read("restores", "", 102, [a2]);
    assert.equal(judge.unjudged, 1);
  });
  assert.equal(faults, "");
});

const planted: Readonly<Record<string, [RegExp, (judge: Judge) => void]>> = {
  "a lost write": [
    /^writes: .* expected app\/a@6=z/,
    (judge) => {
      judge.attempt([a6]).acknowledged(6);
      judge.witness(6, [{ key: "other", revision: 6 }]);
    },
  ],
  "a write that is applied twice": [
    /applied before/,
    (j) => j.witness(6, [{ ...a3, revision: 6 }]),
  ],
  "a write of nobody": [/^writes: .* nobody/, (judge) => judge.witness(6, [a6])],
  "a deletion of nobody": [/nobody/, (judge) => judge.witness(6, [{ key: "app/a", revision: 6 }])],
  "a refused write that is applied": [
    /was refused/,
    (judge) => {
      judge.attempt([a6]).refused("no");
      judge.witness(6, [a6]);
    },
  ],
  "a revision that goes back": [/3 was given after 5/, (j) => j.attempt([a3]).acknowledged(3)],
  "a stale read": [/^reads: .* began after 5/, (judge) => judge.read("reads", "app/", 2, [a2], 5)],
  "a wrong read": [/^reads: .* found app\/a@2/, (judge) => judge.read("reads", "app/", 5, [a2])],
  "a missed event": [/^watches: .* expected app\/a@2/, (j) => j.follow("w", "app/", 1).saw([a3])],
  "a repeated event": [/^watches: .* nothing more/, (j) => j.follow("w", "app/", 2).saw([a3, a3])],
  "a missed revision": [/^watches: revision 7/, (judge) => judge.witness(7, [])],
  "a compaction that nobody made": [/is compacted/, (j) => j.follow("w", "app/", 2).compacted()],
  "a restore that nobody made": [/told of a restore/, (j) => j.follow("w", "app/", 2).rolledBack()],
  "a second holder of a lock": [/^locks: /, (judge) => judge.held("locks/l", second.key, 5)],
  "a member with another hash": [/^hashes: /, (judge) => judge.hashed(5, [7, 8, 7])],
  "a restore of another moment": [
    /^restores: .* expected app\/a@2/,
    (judge) => {
      judge.restored(2, 102);
      judge.read("restores", "", 102, [a3]);
    },
  ],
};

for (const [name, [pattern, plant]] of Object.entries(planted)) {
  test(`the judge finds ${name}`, () => assert.match(faultsOf(plant), pattern));
}

test("only growth after the warm-up counts", () => {
  const grows = (valueAt: (at: number) => number): boolean =>
    trendsOf(
      Array.from({ length: 40 }, (_, at) => ({ name: "g", value: valueAt(at), noise: 10 })),
    ).some(({ verdict }) => verdict === "growing");
  assert.ok(grows((at) => 100 + 10 * at));
  assert.ok(grows(() => Number.NaN));
  assert.ok(!grows((at) => Math.min(100 * at, 900)), "it has warmed up");
  assert.ok(!grows((at) => (at < 20 ? 1 : 9)), "chance");
  assert.ok(!grows((at) => (at < 20 || at % 3 === 0 ? 1 : 99)), "garbage");
  const disturbed = { name: "g", value: 1, noise: 10, isDisturbed: true };
  assert.equal(trendsOf(Array.from({ length: 40 }, () => disturbed))[0]!.verdict, "unknown");
});

test("a doctor fails that invents a finding, misses one, or exits with the wrong code", async () => {
  const doctorWith =
    (code: number, ...findings: object[]): Doctor =>
    () =>
      Promise.resolve({ code, stdout: JSON.stringify({ findings }), stderr: "" });
  const silent = doctorWith(0);
  const alarmed = doctorWith(1, { severity: "warning", what: "is ill" });
  await expectNoFinding(silent);
  await expectFinding(alarmed, /is ill/);
  await assert.rejects(expectNoFinding(alarmed), /a healthy cluster has/);
  await assert.rejects(expectFinding(silent, /is ill/, 0), /is found: not in/);
  const overloaded = doctorWith(1, { severity: "warning", member: "m0", what: "is overloaded" });
  assert.equal(await expectNoFinding(overloaded, (member) => member === "m0"), 1);
  await assert.rejects(expectNoFinding(overloaded), /a healthy cluster has/);
  await assert.rejects(expectNoFinding(doctorWith(2)), /exit code/);
});
