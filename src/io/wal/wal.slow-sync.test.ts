import assert from "node:assert/strict";
import { test } from "node:test";
import { diskHost } from "../../../sim/disk/disk-host.ts";
import { type Clock, type LogFields, silentLog } from "../host/index.ts";
import { createWal } from "./index.ts";

/** Returns the warnings when each reading of the clock advances it by the given time. */
function warnings(lookMs: number): (readonly [string, LogFields | undefined])[] {
  const host = diskHost();
  host.disk.mkdir("/member");
  let nowMs = 0;
  const clock = Object.create(host.clock, {
    nowMs: { value: () => (nowMs += lookMs) },
  }) as Clock;
  const lines: (readonly [string, LogFields | undefined])[] = [];
  const warn = (message: string, fields?: LogFields): void => void lines.push([message, fields]);
  const log = { ...silentLog, warn };
  const options = { disk: host.disk, clock, log, directory: "/member/wal" };
  const wal = createWal(options, Uint8Array.of(1));
  const entry = { term: 1, index: 1, type: 0, data: Uint8Array.of(1) };
  wal.save({ term: 1, vote: 9n, commit: 0 }, [entry], () => {});
  host.settle();
  return lines;
}

test("a sync of more than a second logs etcd's warning", () => {
  const slow = ["slow fdatasync", { took: "1.5s", "expected-duration": "1s" }];
  assert.deepEqual(warnings(1500).at(-1), slow);
  assert.deepEqual(warnings(1000), []);
});

test("a sync stays off the calling thread, however fast the earlier ones were", () => {
  const host = diskHost();
  host.disk.mkdir("/member");
  let syncs = 0;
  const meter = { wrote: () => {}, synced: () => syncs++ };
  const options = { disk: host.disk, clock: host.clock, meter, directory: "/member/wal" };
  const wal = createWal(options, Uint8Array.of(1));
  for (let index = 1; index <= 300; index++) {
    const before = syncs;
    wal.save(undefined, [{ term: 1, index, type: 0, data: Uint8Array.of(1) }], () => {});
    assert.equal(syncs, before, "the sync has not ended when the call returns");
    host.settle();
    assert.equal(syncs, before + 1);
  }
});
