import assert from "node:assert/strict";
import { test } from "node:test";
import { type DiskHost, diskHost } from "../../../sim/disk/disk-host.ts";
import { createWal, openOrRepairWal, type WalOptions } from "./index.ts";

const directory = "/member/wal";
const name = `${directory}/0000000000000000-0000000000000000.wal`;
const start = { index: 0, term: 0 };

/** A log of two entries, whose second one is cut off. */
function tornLog(): { host: DiskHost; options: WalOptions } {
  const host = diskHost();
  host.disk.mkdir("/member");
  const options = { disk: host.disk, clock: host.clock, directory, segmentBytes: 4096 };
  const wal = createWal(options, new Uint8Array(1));
  const entries = [1, 2].map((index) => ({
    term: 1,
    index,
    type: 0 as const,
    data: new Uint8Array(400).fill(1),
  }));
  wal.save(undefined, entries, assert.ifError);
  host.settle();
  const end = wal.offset;
  wal.close(assert.ifError);
  host.settle();
  const file = host.disk.open(name);
  file.truncate(end - 100);
  file.close();
  return { host, options };
}

test("a torn log is repaired without a copy if the disk has little or no room for one", () => {
  const fills: ((disk: DiskHost["disk"]) => void)[] = [
    (disk) => (disk.capacityBytes = 1024 * 1024),
    // A user's quota does not show in the free space.
    (disk) =>
      (disk.fault = (operation, path) =>
        operation === "write" && path.endsWith(".broken") ? { code: "EDQUOT" } : undefined),
  ];
  for (const fill of fills) {
    const { host, options } = tornLog();
    host.disk.open(`${name}.broken`, { create: true }).close();
    fill(host.disk);
    assert.equal(openOrRepairWal(options, start).content.entries.length, 1);
    assert.equal(host.disk.stat(`${name}.broken`), undefined);
  }
});

test("a disk error during a repair is reported as itself, and the next start repairs the log", () => {
  for (const refused of ["write", "truncate"]) {
    const { host, options } = tornLog();
    host.disk.fault = (operation) => (operation === refused ? { code: "EROFS" } : undefined);
    assert.throws(() => openOrRepairWal(options, start), { name: "DiskError", code: "EROFS" });
    host.disk.fault = undefined;
    assert.equal(openOrRepairWal(options, start).content.entries.length, 1);
  }
});
