import nodeAssert from "node:assert/strict";
import { test } from "node:test";
import { assert } from "./assert.ts";

test("a failed assertion says that it failed, with the figures that it compared", () => {
  nodeAssert.throws(() => assert(false, "a term never decreases", 3, 5n), {
    message: "invariant violated: a term never decreases (found 3, 5)",
  });
  nodeAssert.throws(() => assert(false, "a log is open"), {
    message: "invariant violated: a log is open",
  });
});
