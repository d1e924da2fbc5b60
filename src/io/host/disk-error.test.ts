import assert from "node:assert/strict";
import { test } from "node:test";
import { InvariantError } from "../../base/index.ts";
import { withDiskError } from "./disk-error.ts";

const failingWith = (error: Error) => (): void =>
  withDiskError("read", "/db", () => {
    throw error;
  });

test("an error without a code counts as an I/O error, unless it is a broken invariant", () => {
  assert.throws(failingWith(new Error("odd")), { name: "DiskError", code: "EIO" });
  assert.throws(failingWith(new InvariantError("a closed file is not used")), InvariantError);
});
