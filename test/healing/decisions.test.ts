// The decisions of healing one by one, on a disk in memory.
import assert from "node:assert/strict";
import { test } from "node:test";
import { encodeUtf8, InvariantError } from "../../src/base/index.ts";
import { LostEntriesError } from "../../src/core/raft/index.ts";
import { DiskError, existsOn, silentLog, writeWholeFile } from "../../src/io/host/index.ts";
import { nodeHost } from "../../src/io/host/node/index.ts";
import { WalError } from "../../src/io/wal/index.ts";
import { configFrom, parseFlags } from "../../src/server/config/index.ts";
import { Supervisor } from "../../src/server/embed/supervisor.ts";
import { verdictOf } from "../../src/server/healing/alarm-check.ts";
import {
  Healer,
  type HealingPlace,
  type Repair,
  type Roster,
} from "../../src/server/healing/index.ts";
import { RecordFile } from "../../src/server/healing/records.ts";
import { keptPaths, setAside } from "../../src/server/healing/set-aside.ts";
import { DamageError } from "../../src/server/member/index.ts";
import { MemoryDisk } from "../../src/testing/memory-disk.ts";

const rosterOf = (size: number): Roster => ({
  id: 1n,
  clusterId: 0xffff_ffff_ffff_fff1n,
  members: Array.from({ length: size }, (_, at) => ({
    id: BigInt(at + 1),
    name: `m${at}`,
    peerUrls: [],
    clientUrls: [],
    isLearner: false,
  })),
});

function placeOf(size = 3): HealingPlace & { disk: MemoryDisk } {
  const disk = new MemoryDisk();
  const place = {
    ...nodeHost,
    disk,
    log: silentLog,
    directory: "/data/member",
    walDirectory: "/data/member/wal",
    heartbeatMs: 100,
    electionMs: 1000,
    isEnabled: true,
    forceNewCluster: false,
  };
  disk.mkdir("/data/member/snap");
  writeWholeFile(disk, "/data/member/snap/db", encodeUtf8("pages"));
  new RecordFile(place, "roster").write(rosterOf(size));
  return place;
}

const damage = new DamageError("database", "a page is damaged");
const repairFile = (place: HealingPlace): RecordFile<Repair> => new RecordFile(place, "repair");

/** Whether a new process would turn to its peers before it opens its files. */
function asksPeers(place: HealingPlace): boolean {
  const asked = new Error("asked");
  try {
    new Healer(place).prepare(() => assert.fail(asked), assert.ifError);
    return false;
  } catch (error) {
    assert.equal(error, asked);
    return true;
  }
}

test("a member is outvoted only by a quorum whose answers all agree", () => {
  const answer = (hash: number) => ({ hash, revision: 9, compactRevision: -1 });
  const verdict = (...hashes: (number | "down")[]): string =>
    verdictOf(
      rosterOf(hashes.length + 1),
      answer(1),
      hashes.map((hash, at) => ({
        id: BigInt(at + 2),
        endpoints: [],
        answer: hash === "down" ? new Error("down") : answer(hash),
      })),
    );
  assert.equal(verdict(1, 1), "all agree");
  assert.equal(verdict(2, 2), "outvoted");
  assert.equal(verdict(2, 2, 2, "down"), "outvoted");
  for (const hashes of [[2], [1, 2], [2, 3], [2, "down"], [1, "down"], [2, 2, 2, 3]] as const) {
    assert.equal(verdict(...hashes), "unclear", String(hashes));
  }
});

test("a refused write, a lock and a bug are no damage, but an unreadable sector is", () => {
  const healer = new Healer(placeOf());
  for (const error of [
    new DiskError("write", "db", "EIO"),
    new DiskError("open", "db", "EACCES"),
    new WalError("locked", "locked"),
    new InvariantError("a bug"),
  ]) {
    assert.equal(healer.diagnose(error), undefined, error.message);
  }
  assert.equal(healer.diagnose(new DiskError("read", "0-0.wal", "EIO"))?.part, "log");
});

test("a repair needs peers that are a quorum by themselves", () => {
  assert.deepEqual(new Healer(placeOf(3)).diagnose(damage)?.roster, rosterOf(3));
  assert.equal(new Healer(placeOf(2)).diagnose(damage), undefined);
});

test("entries that the leader missed are remembered across a restart; other damage is found anew", () => {
  const place = placeOf();
  new Healer(place).diagnose(damage);
  assert.equal(asksPeers(place), false);
  new Healer(place).diagnose(new LostEntriesError("tocommit(9) is out of range"));
  assert.equal(asksPeers(place), true);
});

test("a damaged record of a repair starts the repair again", () => {
  const place = placeOf();
  writeWholeFile(place.disk, repairFile(place).path, encodeUtf8('{"stage":"disarming"}\n0\n'));
  assert.equal(asksPeers(place), true);
  assert.throws(() => new Healer({ ...place, isEnabled: false }), /unfinished repair, is damaged/);
});

test("--force-new-cluster is refused on a member that is half refilled", () => {
  const place = placeOf();
  repairFile(place).write({ ...new Healer(place).diagnose(damage)!, stage: "refilling" });
  assert.throws(() => new Healer({ ...place, forceNewCluster: true }), /would lose data/);
});

test("a roster without log and database does not make a new member look damaged", () => {
  const place = placeOf();
  assert.throws(() => new Healer(place).checkLogExists(), /the log in .* is missing/);
  place.disk.rmtree("/data/member/snap");
  new Healer(place).checkLogExists();
  assert.equal(existsOn(place.disk, "/data/member/roster"), false);
});

test("damaged files are kept only where the disk has room for their replacement", () => {
  const [roomy, tight] = [placeOf(), placeOf()];
  tight.disk.room = 100 * 2 ** 20;
  for (const place of [roomy, tight]) setAside(place);
  assert.deepEqual([roomy, tight].map(keptPaths), [["/data/member/snap.damaged"], []]);
});

test("a process ends at the sixth damage within an hour", async () => {
  const config = configFrom(parseFlags(["--data-dir=/data"], {}));
  let [starts, closed] = [0, 0];
  const parts = { config, log: silentLog, host: placeOf(), fail: assert.ifError };
  const supervisor = new Supervisor(parts, (run) => {
    starts++;
    run.own(() => closed++);
    return Promise.reject(damage);
  });
  await assert.rejects(supervisor.start(), damage);
  assert.deepEqual({ starts, closed }, { starts: 6, closed: 5 });
});
