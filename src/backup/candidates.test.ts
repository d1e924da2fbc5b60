import assert from "node:assert/strict";
import { test } from "node:test";
import { candidatesOf, candidatesText, irreplaceable } from "./candidates.ts";
import type { TimelineReport } from "./inspect.ts";

const hourMs = 3_600_000;

/** The first letter of the id is the machine, and the first two are the cluster's id. */
const timeline = (id: string, fromHour: number, untilHour: number): TimelineReport => ({
  id,
  clusterId: id.slice(0, 2),
  members: ["m1"],
  peerUrls: [id[0]!],
  lastWriter: "m1",
  firstWriteMs: fromHour * hourMs,
  lastWriteMs: untilHour * hourMs,
  intervalMs: 500,
  newestRestorable: { revision: 9, timeMs: untilHour * hourMs },
  holes: [],
  lastGapMs: 0,
  firstRevision: 1,
  lastRevision: 9,
  unreadable: undefined,
});

const idsOf = (reports: TimelineReport[], peerUrls?: string[]): string[] =>
  candidatesOf(reports, peerUrls).map(({ id }) => id);

test("a succession of restores has one candidate, also on other machines", () => {
  const reports = [timeline("p1", 0, 1), timeline("p2", 2, 3), timeline("s1", 4, 5)];
  assert.deepEqual(idsOf(reports), ["s1"]);
  assert.deepEqual(idsOf(reports, ["s"]), ["s1"]);
  assert.deepEqual(idsOf(reports, ["p"]), ["p2", "s1"]);
});

test("production stays a candidate when its copy has a gap or is restored again", () => {
  const both = [timeline("p1", 0, 2), timeline("s1", 1, 3)];
  assert.deepEqual(idsOf(both), ["p1", "s1"]);
  assert.deepEqual(idsOf([...both, timeline("s1b", 4, 5)]), ["p1", "s1b"]);
  assert.deepEqual(idsOf([...both, timeline("s2", 4, 5)]), ["p1", "s2"]);
  assert.deepEqual(idsOf([...both, timeline("p2", 4, 5)]), ["s1", "p2"]);
});

test("a timeline whose writes were lost is a candidate until a restore follows", () => {
  const lost = [{ ...timeline("p1", 0, 1), lostBy: "p2" }, timeline("p2", 2, 3)];
  assert.deepEqual(idsOf(lost), ["p1", "p2"]);
  assert.deepEqual(idsOf([...lost, timeline("p3", 4, 5)]), ["p3"]);
});

const sparedOf = (...reports: TimelineReport[]): string[] => [...irreplaceable(reports).keys()];
const original = { ...timeline("p1", 0, 2), copies: ["p1-copy"] };
const copy = timeline("p1-copy", 1, 50);

test("retention spares a cluster's timeline when its copy has written last", () => {
  assert.deepEqual(sparedOf(original, copy), ["p1", "p1-copy"]);
  assert.deepEqual(sparedOf(original, copy, timeline("p2", 51, 52)), ["p1", "p1-copy", "p2"]);
});

test("a gap in the backup of a copy does not replace the original, although they share an ID", () => {
  const reports = [original, copy, timeline("p1-gap", 51, 52), timeline("p1-last", 53, 54)];
  assert.deepEqual(idsOf(reports), ["p1", "p1-copy", "p1-last"]);
  assert.deepEqual(sparedOf(...reports), idsOf(reports));
});

test("retention spares what a restore offers only at the original's address", () => {
  const elsewhere = { ...timeline("p1-copy", 3, 50), peerUrls: ["s"] };
  assert.deepEqual(sparedOf(timeline("p1", 0, 2), elsewhere), ["p1", "p1-copy"]);
});

test("a timeline before a gap can expire, also while a copy is running", () => {
  const next = timeline("p1-gap", 3, 51);
  assert.deepEqual(sparedOf(timeline("p1", 0, 2), next), ["p1-gap"]);
  assert.deepEqual(sparedOf(original, copy, next), ["p1-copy", "p1-gap"]);
});

test("a wrong clock hides neither a copy's original nor a later timeline", () => {
  assert.deepEqual(idsOf([original, timeline("p1-copy", 90, 99)]), ["p1", "p1-copy"]);
  const first = { ...timeline("p1", 5, 6), seenBy: ["p1-later"] };
  assert.deepEqual(idsOf([timeline("p1-later", 0, 1), first]), ["p1-later", "p1"]);
});

test("the choice shows only what differs, and does not say which timeline is the copy's", () => {
  const marked = { ...original, lostBy: "p1", lossOwners: ["p1-copy"] };
  const [, ...lines] = candidatesText([marked, copy])
    .replaceAll(/1970\S+Z/g, "TIME")
    .split("\n");
  assert.deepEqual(lines.slice(0, 2), [
    "  p1: up to revision 9 (TIME), begun TIME; it has writes that timeline p1-copy lacks",
    "  p1-copy: up to revision 9 (TIME), begun TIME",
  ]);
  assert.match(lines[2]!, /^A copy of the cluster may have written one of these/);
  const unrelated = { ...timeline("s1", 0, 2), members: ["other"] };
  assert.match(
    candidatesText([original, unrelated]),
    /\), cluster s1, members other, peer URLs s$/,
  );
});
