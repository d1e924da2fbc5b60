import assert from "node:assert/strict";
import { test } from "node:test";
import { withRelease } from "./changelog.ts";

const changelogOf = (...headings: string[]): string =>
  [...headings, "0.10.0"].map((heading) => `## ${heading}\n\n- A change.\n`).join("\n");
const named = (...headings: string[]): string | undefined =>
  withRelease(changelogOf(...headings), "0.11.0", "2027-01-06");

test("the release's section gets its version and the date", () => {
  for (const heading of ["Unreleased", "0.11.0"])
    assert.equal(named(heading), changelogOf("0.11.0 (2027-01-06)"));
});

test("a later run keeps the date, so it makes no commit after the gate", () => {
  assert.equal(named("0.11.0 (2027-01-05)"), changelogOf("0.11.0 (2027-01-05)"));
});

test("a changelog with no section for the release, or with two, is refused", () => {
  assert.equal(named(), undefined);
  assert.equal(named("Unreleased", "0.11.0 (2027-01-05)"), undefined);
});
