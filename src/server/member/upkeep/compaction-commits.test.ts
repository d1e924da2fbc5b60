import assert from "node:assert/strict";
import { test } from "node:test";
import { deletionsPerCommit } from "./compaction-commits.ts";

const GiB = 2 ** 30;
const full = { quotaBytes: 2 * GiB, inUseBytes: 2 * GiB, written: 0 };

test("a full database of small records deletes as many in one commit as etcd does", () => {
  assert.equal(deletionsPerCommit({ ...full, records: 10e6 }), 1000);
});

test("a full database of large records deletes fewer, but always some", () => {
  assert.equal(deletionsPerCommit({ ...full, records: 102_400 }), 100);
  assert.equal(deletionsPerCommit({ ...full, inUseBytes: 3 * GiB, records: 3000 }), 16);
});

test("free space and writers allow more deletions, and without a quota there is no limit", () => {
  assert.equal(deletionsPerCommit({ ...full, inUseBytes: 0, records: 0 }), 8192);
  assert.equal(deletionsPerCommit({ ...full, records: 10e6, written: 5000 }), 16_000);
  assert.equal(deletionsPerCommit({ ...full, quotaBytes: -1, records: 1 }), Infinity);
});
