import assert from "node:assert/strict";
import { test } from "node:test";
import { hasConflictMarkers, mergeTexts } from "./merge.ts";

test("changes of different lines are both kept, and no other byte changes", () => {
  const text = (a: number, b: number, c: number) => `\ufeffa: ${a}\r\nb: ${b}\r\n\r\nc: ${c}`;
  assert.deepEqual(
    mergeTexts({ base: text(1, 1, 1), ours: text(2, 1, 1), theirs: text(1, 3, 4) }),
    { text: text(2, 3, 4), hasConflicts: false },
  );
});

test("JSON on one line is merged by field, and stays on one line", () => {
  const text = (pool: number, host: string) =>
    `{"id":12345678901234567890,"pool":${pool},"host":"${host}"}`;
  assert.deepEqual(mergeTexts({ base: text(1, "a"), ours: text(2, "a"), theirs: text(1, "b") }), {
    text: text(2, "b"),
    hasConflicts: false,
  });
});

test("two changes of one line are both shown, between markers", () => {
  const merged = mergeTexts({ base: "a\nb\n", ours: "a\nmine\n", theirs: "a\nother\n" })!;
  assert.deepEqual(merged, {
    text: "a\n<<<<<<< yours\nmine\n=======\nother\n>>>>>>> theirs\n",
    hasConflicts: true,
  });
  assert.ok(hasConflictMarkers(Buffer.from(merged.text)));
});

test("a long file is merged, and one of thousands of equal lines is not", () => {
  const base = Array.from({ length: 5000 }, (_, at) => `key${at}: 1\n`).join("");
  assert.equal(mergeTexts({ base, ours: `a\n${base}`, theirs: `${base}z` })?.text, `a\n${base}z`);
  const same = "}\n".repeat(5000);
  assert.equal(mergeTexts({ base: same, ours: `a\n${same}`, theirs: `${same}z` }), undefined);
});
