import assert from "node:assert/strict";
import { test } from "node:test";
import { digestOfChanges } from "../../settings/index.ts";
import { type NewVerdict, type StoredVerdict, withVerdict } from "./verdicts.ts";

function after(...steps: [string, NewVerdict["outcome"]][]): string[] {
  let stored: StoredVerdict[] = [];
  const rest = { time: "", cause: "", request: 1, startedAt: 2, revision: 3, processes: 1 };
  for (const [digest, outcome] of steps)
    stored = withVerdict(stored, { digest, outcome, ...rest }) ?? stored;
  return stored.map(({ digest, outcome }) => `${digest} ${outcome}`);
}

test("only a pass of the same changes ends a failure", () => {
  assert.deepEqual(after(["a", "failed"], ["a", "unconfirmed"], ["b", "passed"]), ["a failed"]);
  assert.deepEqual(after(["a", "unconfirmed"], ["a", "failed"]), ["a failed"]);
  assert.deepEqual(after(["a", "failed"], ["a", "passed"]), []);
});

test("a pass must have been tried as thoroughly as every earlier failure", () => {
  const rest = { digest: "a", time: "", cause: "", request: 1, startedAt: 2, revision: 3 };
  const first = withVerdict([], { ...rest, outcome: "failed", processes: 2 })!;
  const both = withVerdict(first, { ...rest, outcome: "failed", processes: 1, holdMs: 30 })!;
  const clears = (processes: number, holdMs: number): boolean =>
    withVerdict(both, { ...rest, outcome: "passed", processes, holdMs })?.length === 0;
  assert.deepEqual(
    [clears(2, 30), clears(3, 60), clears(1, 30), clears(2, 0)],
    [true, true, false, false],
  );
});

test("a full record drops a failure last", () => {
  const others = Array.from({ length: 150 }, (_, at): [string, "unconfirmed"] => [
    String(at),
    "unconfirmed",
  ]);
  const kept = after(["a", "failed"], ...others);
  assert.deepEqual([kept.length, kept[0], kept.at(-1)], [100, "149 unconfirmed", "a failed"]);
});

test("the digest covers what machines get, and nothing else", () => {
  const digestOf = (values: Record<string, string | undefined>, replaces = 1): string =>
    digestOfChanges(
      Object.entries(values).map(([key, value]) => ({
        key: Buffer.from(key),
        value: value === undefined ? undefined : Buffer.from(value),
        replaces,
      })),
    );
  const schema = { "_quorate/applications/shop/environments/prod/schema": "{}" };
  assert.equal(digestOf({ a: "1", b: "2" }), digestOf({ b: "2", a: "1", ...schema }, 7));
  const different = [{ a: "1" }, { a: "" }, { a: undefined }, { a1: "" }].map((each) =>
    digestOf(each),
  );
  assert.equal(new Set(different).size, 4);
});
