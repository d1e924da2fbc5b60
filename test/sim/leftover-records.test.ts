// The files of healing and of the autopilot, beside a log that they were not written for.
import assert from "node:assert/strict";
import { test } from "node:test";
import { diskHost } from "../../sim/disk/disk-host.ts";
import { encodeMetadata } from "../../src/core/proto/index.ts";
import { MemoryStorage } from "../../src/core/raft/index.ts";
import { DiskError, repeatableRandom, silentLog, writeWholeFile } from "../../src/io/host/index.ts";
import { createWal } from "../../src/io/wal/index.ts";
import { Memory } from "../../src/server/extensions/autopilot/memory.ts";
import { Healer, RecordFile, type Repair } from "../../src/server/extensions/healing/index.ts";
import { DamageError } from "../../src/server/member/index.ts";

const members = [1n, 2n, 3n].map((id) => ({
  id,
  name: `m${id}`,
  peerUrls: [],
  clientUrls: [],
  isLearner: false,
}));
const roster = { id: 1n, clusterId: 9n, members };
const fork = { id: 1n, wallMs: 1, index: 50 };
const repairAt = (stage: Repair["stage"]): Repair => ({
  stage,
  part: "log",
  damage: "lost",
  foundWallMs: 0,
  roster,
  forgottenTerm: 5,
  isRepeated: false,
});

class Directory {
  readonly #host = diskHost();
  readonly #options = {
    disk: this.#host.disk,
    clock: this.#host.clock,
    random: repeatableRandom(1),
    log: silentLog,
    directory: "/member",
    walDirectory: "/member/wal",
    isEnabled: true,
  };

  /** Puts the files of this member in place. */
  put(nodeID: bigint, clusterID: bigint): this {
    const { disk, clock, walDirectory: directory } = this.#options;
    disk.mkdir("/member/snap");
    writeWholeFile(disk, "/member/snap/db", Uint8Array.of(1));
    disk.rmtree(directory);
    createWal(
      { disk, clock, directory, segmentBytes: 4096 },
      encodeMetadata({ nodeID, clusterID }),
    ).close(assert.ifError);
    this.#host.settle();
    return this;
  }

  healerWith(name: string, content: object): Healer {
    new RecordFile(this.#options, name).write(content);
    return new Healer(this.#options as never);
  }

  memory(): Memory {
    const memory = new Memory(this.#options as never);
    assert.equal(memory.open(), "member");
    memory.start(["a"], []);
    return memory;
  }
}

test("no repair runs in the name of another member or cluster than the log's", () => {
  for (const [id, clusterId, isOwn] of [
    [1n, 9n, true],
    [2n, 9n, false],
    [1n, 8n, false],
  ] as const) {
    const directory = new Directory().put(id, clusterId);
    const repair = directory
      .healerWith("roster", roster)
      .diagnose(new DamageError("database", "bad"));
    assert.equal(repair !== undefined, isOwn);
    for (const stage of ["found", "clearing", "refilling"] as const) {
      assert.equal(directory.healerWith("repair", repairAt(stage)).isRepairing, isOwn, stage);
    }
  }
});

test("files that were put back during a repair are not set aside before the peers are asked again", () => {
  const healer = new Directory().put(1n, 9n).healerWith("repair", repairAt("clearing"));
  assert.equal(healer.status.stage, "found");
});

test("a refill refuses a log from before its repair, and goes on with its own", () => {
  const healer = new Directory().put(1n, 9n).healerWith("repair", repairAt("refilling"));
  const database = { consistentIndex: 0, isOurs: false };
  const bootAt = (term: number): unknown => {
    const storage = new MemoryStorage();
    storage.setHardState({ term, vote: 0n, commit: 0 });
    return healer.checkBooted({ ...roster, storage, peers: [] } as never, database);
  };
  assert.throws(() => bootAt(5), /member\/repair records an unfinished repair/);
  bootAt(6);
});

test("the autopilot does not set aside the files that took the place of a removed member's", () => {
  const directory = new Directory().put(1n, 9n);
  directory.memory().leave({ isRedundant: true });
  assert.equal(directory.put(2n, 9n).memory().hasOldData, false);
});

test("a fork counts only for the log that has it", () => {
  const directory = new Directory().put(1n, 9n);
  directory.memory().update({ forks: [fork] });
  const memory = directory.memory();
  memory.checkForks(1n, 51);
  assert.throws(() => memory.checkForks(1n, 50), /autopilot records a fork.*log ends at 50/);
  memory.update({ isForcing: true });
  memory.checkForks(1n, 50);
  assert.throws(
    () => directory.put(2n, 9n).memory(),
    /the file belongs to member 1, but the log belongs to 2/,
  );
  assert.deepEqual(directory.put(1n, 8n).memory().forks, []);
});

test("a roster of another owner stops no start, but the record of a repair does", () => {
  const startWith = (name: string): Healer => {
    const disk = {
      stat: (path: string) => (path === `/member/${name}` ? {} : undefined),
      open: (path: string) => assert.fail(new DiskError("open", path, "EACCES")),
    };
    return new Healer({ disk, directory: "/member" } as never);
  };
  assert.equal(startWith("roster").isRepairing, false);
  assert.throws(() => startWith("repair"), /member\/repair/);
});
