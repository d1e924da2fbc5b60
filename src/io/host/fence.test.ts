import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Fence } from "./fence.ts";
import { nodeClock, nodeDisk } from "./node/index.ts";

test("a closed fence has released its locks and files, and changes nothing more", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-fence-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const path = join(folder, "file");
  const fence = new Fence();
  const disk = fence.disk(nodeDisk);
  const file = disk.open(path, { create: true });
  assert.ok(disk.tryLock(path));
  assert.equal(nodeDisk.tryLock(path), undefined);
  fence.close();
  nodeDisk.tryLock(path)!.release();
  assert.throws(() => file.write(Uint8Array.of(1), 0));
  assert.throws(() => disk.unlink(path), /no such device/);
  assert.equal(nodeDisk.stat(path)?.size, 0);
});

test("an error is dropped only in the callback that closes the fence, and no callback follows", () => {
  const waiting: (() => void)[] = [];
  const fence = new Fence();
  const clock = fence.clock({ ...nodeClock, later: (fn) => void waiting.push(fn) });
  clock.later(() => assert.fail("a bug"));
  assert.throws(waiting.pop()!, /a bug/);
  const ran: string[] = [];
  clock.later(() => {
    ran.push("closing");
    fence.close();
    throw new Error("damage");
  });
  clock.later(() => ran.push("late"));
  for (const callback of waiting) callback();
  assert.deepEqual(ran, ["closing"]);
});
