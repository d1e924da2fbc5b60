import assert from "node:assert/strict";
import { test } from "node:test";
import { seedOf } from "../../../test/seed.ts";
import { fuzzSnapFiles } from "./snap-file.fuzz.ts";

test("a changed snapshot file is refused, or decodes to the same snapshot", (context) => {
  const first = seedOf(context);
  for (const end of fuzzSnapFiles(first, 3000).keys()) {
    assert.ok(["read", "empty", "crcMismatch", "malformed"].includes(end), end);
  }
});
