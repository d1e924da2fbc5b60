import assert from "node:assert/strict";
import { test } from "node:test";
import { parseLimits } from "./limits.ts";
import { UserRates } from "./traffic.ts";

test("sizes take decimal and binary units, and an absent limit is none", () => {
  const limits = parseLimits({
    prefixes: {
      "/a/": { bytes: "1.5MB" },
      "/b/": { bytes: "2 KiB", keys: "0" },
      "/c/": { bytes: "500Mi" },
    },
  });
  assert.deepEqual(limits.prefixes, [
    { prefix: "/a/", bytesMax: 1_500_000, keysMax: Infinity },
    { prefix: "/b/", bytesMax: 2048, keysMax: 0 },
    { prefix: "/c/", bytesMax: 500 * 2 ** 20, keysMax: Infinity },
  ]);
});

test("a mistake in the file is named", () => {
  for (const [document, message] of [
    [[], /the file must be a mapping/],
    [{ prefix: {} }, /has the unknown field "prefix"; it accepts only prefixes and users/],
    [{ prefixes: { a: { byte: "1" } } }, /prefix "a" has the unknown field "byte"/],
    [{ prefixes: { a: { bytes: "5 parsecs" } } }, /bytes of prefix "a" must be a size/],
    [{ prefixes: { a: { keys: "-1" } } }, /keys of prefix "a" must be a number of 0 or more/],
    [{ prefixes: { "": { keys: "1" } } }, /a prefix is empty/],
    [{ users: { u: "5" } }, /user "u" must be a mapping/],
  ] as const) {
    assert.throws(() => parseLimits(document), message);
  }
});

test("a user gets a burst of one second's calls and then its rate, and other users are not limited", () => {
  const rates = new UserRates(new Map([["ci", 10]]), 0);
  const taken = (name: string, nowMs: number): number =>
    Array.from({ length: 50 }, () => rates.take(name, { nowMs: () => nowMs })).filter(
      (refusal) => !refusal,
    ).length;
  assert.deepEqual(
    [taken("ci", 0), taken("ci", 500), taken("ci", 60_000), taken("other", 0)],
    [10, 5, 10, 50],
  );
});
