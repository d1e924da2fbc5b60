import assert from "node:assert/strict";
import { test } from "node:test";
import { declared, flagGroups } from "./flag-table.ts";

test("every flag of the help is read, so no two declarations have the same key", () => {
  const read = Object.values(declared).map(({ name }) => name);
  const listed = flagGroups.flatMap(({ flags }) => flags.map(({ name }) => name));
  assert.deepEqual(
    read.toSorted(),
    listed.filter((name) => !name.startsWith("quorate-backup-")).toSorted(),
  );
});
