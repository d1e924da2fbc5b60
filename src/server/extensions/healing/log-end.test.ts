import assert from "node:assert/strict";
import { test } from "node:test";
import { diskHost } from "../../../../sim/disk/disk-host.ts";
import { makeConfState } from "../../../core/proto/index.ts";
import { MemoryStorage } from "../../../core/raft/index.ts";
import type { Booted } from "../../member/index.ts";
import { LogEnd } from "./log-end.ts";

/** Returns the damage of a log that ends at entry 10, next to a database that ends at 15. */
function damageOf(log: Partial<Booted>, { isOurs }: { isOurs: boolean }): string | undefined {
  const { disk } = diskHost();
  disk.mkdir("/member");
  const storage = new MemoryStorage();
  const metadata = { confState: makeConfState(), index: 10, term: 1 };
  storage.applySnapshot({ data: new Uint8Array(0), metadata });
  const booted = { storage, peers: [], ...log } as Booted;
  const logEnd = new LogEnd({ disk, directory: "/member" });
  return logEnd.inspect(booted, { consistentIndex: 15, isOurs })?.message;
}

test("a database that another program wrote last may be ahead only of a log that ends at a snapshot", () => {
  const damage = "the log ends at entry 10, but entry 15 was committed";
  assert.equal(damageOf({ snapshotIndex: 10 }, { isOurs: false }), undefined);
  assert.equal(damageOf({ snapshotIndex: 10 }, { isOurs: true }), damage);
  for (const log of [
    { snapshotIndex: 0 },
    { snapshotIndex: 5 },
    { snapshotIndex: 10, needsSnapshot: true },
  ])
    assert.equal(damageOf(log, { isOurs: false }), damage);
});
