import assert from "node:assert/strict";
import { test } from "node:test";
import type { Fact, LossRecords } from "../archive/data-loss.ts";
import { type Choice, chooseTimeline, type ComparedTimeline } from "./choose-timeline.ts";

/** Every timeline has one run, which has reached batch 5. */
const end = { run: "a", sequence: 5, revision: 9 };
const timeline = (
  id: string,
  is: ComparedTimeline["is"],
  more: Partial<ComparedTimeline> = {},
): ComparedTimeline => ({
  id,
  is,
  ends: [end],
  recordsOwners: true,
  startRevision: 1,
  lastRevision: 9,
  restorableRevision: 9,
  ...more,
});
const fact = (owner: string, kind: Fact["kind"], other: string, sequence = 5): Fact => ({
  owner,
  kind,
  timeline: other,
  end: { ...end, sequence },
});
const choose = (compared: ComparedTimeline[], records: Partial<LossRecords> = {}): Choice =>
  chooseTimeline({
    clusterId: "c",
    newId: "new",
    ids: compared.map(({ id }) => id),
    compared,
    givenUp: [],
    records: { markers: [], alarms: [], facts: [], ...records },
  });

const own = timeline("own", "same");
const other = timeline("other", "different");
const compacted = timeline("other", "unknown");
const marker = { clusterId: "c", timeline: "other" };

const cases: [name: string, ComparedTimeline[], Fact[], lost: string[]][] = [
  ["the cluster matches no timeline", [other], [], ["other"]],
  ["it matches one, and lacks the writes of another", [own, other], [], ["other"]],
  ["the other has no keys", [own, { ...other, restorableRevision: 1 }], [], []],
  ["the other cannot be compared", [own, compacted], [], []],
  [
    "it cannot be compared, but has diverged",
    [own, compacted],
    [fact("other", "lacks", "own")],
    ["other"],
  ],
  ["the other began while ours went on", [own, other], [fact("other", "lacks", "own", 4)], []],
  [
    "the other began after ours had stopped",
    [own, other],
    [fact("other", "lacks", "own")],
    ["other"],
  ],
  ["the loss is acknowledged", [own, other], [fact("own", "waives", "other")], []],
  ["the other has grown since then", [own, other], [fact("own", "waives", "other", 4)], ["other"]],
  ["it was acknowledged before a gap", [other], [fact("old", "waives", "other")], []],
  [
    "it was acknowledged for a copy",
    [other],
    [fact("copy", "lacks", "other", 4), fact("copy", "waives", "other")],
    ["other"],
  ],
  [
    "a history has a gap",
    [other, timeline("next", "different")],
    [fact("next", "follows", "other")],
    ["next"],
  ],
  [
    "the timeline after the gap has no snapshot",
    [other, timeline("next", "different", { restorableRevision: 0 })],
    [fact("next", "follows", "other")],
    ["other"],
  ],
];

for (const [name, compared, facts, lost] of cases)
  test(`${lost.length === 0 ? "no" : "a"} loss is reported, in either order of writing, when ${name}`, () => {
    assert.deepEqual(choose(compared, { facts }).lost, lost);
    assert.deepEqual(choose(compared.toReversed(), { facts }).lost, lost);
  });

test("a writer continues the longest matching timeline, and otherwise begins one", () => {
  assert.equal(choose([timeline("short", "same", { lastRevision: 3 }), own]).id, "own");
  assert.equal(choose([other, timeline("old", "restored")]).id, "new");
});

test("a loss is recorded completely, wherever the last attempt was interrupted", () => {
  const { added } = choose([own, other]);
  const { alarms, facts } = added;
  for (const stored of [{ alarms }, { alarms, facts }, added])
    assert.deepEqual(choose([own, other], stored).added, added);
});

test("a cluster that has the lost writes removes the marker, but not another's alarm", () => {
  const { added } = choose([own, other]);
  const { removed } = choose([timeline("other", "same")], added);
  assert.deepEqual(removed, { markers: [marker], alarms: [], facts: [] });
});

test("the markers, acknowledgements and copies of a writer without owners keep their meaning", () => {
  const old = { ...own, recordsOwners: undefined };
  assert.deepEqual(choose([old, compacted], { markers: [marker] }).lost, ["other"]);
  assert.deepEqual(choose([other, old]).lost, ["other"]);
  assert.deepEqual(
    choose([other, { ...old, knownCopies: ["other"] }], { markers: [marker] }).lost,
    [],
  );
  const upgraded = choose([old, other]);
  assert.deepEqual([upgraded.lost, choose([own, other], upgraded.added).lost], [[], []]);
});
