// Windows's refusals are imitated here. test/long/systems/windows.test.ts runs the programs under wine.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { type Disk, DiskError } from "../index.ts";
import { nodeDisk } from "./index.ts";
import { windowsDisk } from "./windows-disk.ts";

/** Treats every existing target as open, and every locked `db` as an obstacle to moving its directory. */
const refusingDisk: Disk = {
  ...nodeDisk,
  rename(from, to) {
    const database = join(from, "db");
    const probe = nodeDisk.stat(from)?.isDirectory ? nodeDisk.tryLock(database) : "a file";
    if (typeof probe === "object") probe.release();
    if (probe === undefined || nodeDisk.stat(to)) throw new DiskError("rename", from, "EPERM");
    nodeDisk.rename(from, to);
  },
};
const disk = windowsDisk(refusingDisk);

function folderWith(t: TestContext, files: Record<string, string>): string {
  const folder = mkdtempSync(join(tmpdir(), "quorate-windows-"));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

test("a rename replaces a file that is open", (t) => {
  const folder = folderWith(t, { db: "old", received: "new" });
  disk.rename(join(folder, "received"), join(folder, "db"));
  assert.deepEqual(disk.readdir(folder), ["db"]);
  assert.equal(readFileSync(join(folder, "db"), "utf8"), "new");
});

test("a crash in the middle of such a rename leaves the old file or the new one", (t) => {
  for (const [files, expected] of [
    [{ "db.replaced": "old" }, "old"],
    [{ "db.replaced": "old", db: "new" }, "new"],
  ] as const) {
    const folder = folderWith(t, files);
    assert.equal(disk.stat(join(folder, "db"))?.size, 3);
    assert.deepEqual(disk.readdir(folder), ["db"]);
    assert.equal(readFileSync(join(folder, "db"), "utf8"), expected);
  }
});

test("a directory is renamed with a locked file in it, and the file stays locked", (t) => {
  const folder = folderWith(t, {});
  mkdirSync(join(folder, "snap"));
  writeFileSync(join(folder, "snap/db"), "");
  const lock = disk.tryLock(join(folder, "snap/db"))!;
  disk.rename(join(folder, "snap"), join(folder, "aside"));
  assert.equal(nodeDisk.tryLock(join(folder, "aside/db")), undefined);
  lock.release();
  nodeDisk.tryLock(join(folder, "aside/db"))!.release();
});
