// The decisions of healing one by one, on a disk in memory.
import assert from "node:assert/strict";
import { test } from "node:test";
import { encodeUtf8, InvariantError } from "../../src/base/index.ts";
import { LostEntriesError } from "../../src/core/raft/index.ts";
import { DiskError, existsOn, silentLog, writeWholeFile } from "../../src/io/host/index.ts";
import { nodeHost } from "../../src/io/host/node/index.ts";
import { WalError } from "../../src/io/wal/index.ts";
import { configFrom, parseFlags } from "../../src/server/config/index.ts";
import { Supervisor } from "../../src/server/embed/index.ts";
import { verdictOf } from "../../src/server/extensions/healing/alarm-check.ts";
import {
  Healer,
  type HealingOptions,
  type Repair,
  type Roster,
} from "../../src/server/extensions/healing/index.ts";
import { RecordFile } from "../../src/server/extensions/healing/records.ts";
import { keptPaths, setAside } from "../../src/server/extensions/healing/set-aside.ts";
import { DamageError } from "../../src/server/member/index.ts";
import { MemoryDisk } from "../../src/io/memory-disk/index.ts";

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

function optionsOf(size = 3): HealingOptions & { disk: MemoryDisk } {
  const disk = new MemoryDisk({ defer: (fn) => setImmediate(fn) });
  const options = {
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
  new RecordFile(options, "roster").write(rosterOf(size));
  return options;
}

const damage = new DamageError("database", "a page is damaged");
const repairFile = (options: HealingOptions): RecordFile<Repair> =>
  new RecordFile(options, "repair");

/** Whether a new process would turn to its peers before it opens its files. */
function asksPeers(options: HealingOptions): boolean {
  const asked = new Error("asked");
  try {
    new Healer(options).prepare(() => assert.fail(asked), assert.ifError);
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

test("a quorum at another revision does not outvote a member", () => {
  const own = { hash: 1, revision: 9, compactRevision: -1 };
  for (const other of [{ revision: 8 }, { revision: 19 }, { compactRevision: 5 }]) {
    const answer = { ...own, hash: 2, ...other };
    const peers = [2n, 3n].map((id) => ({ id, endpoints: [], answer }));
    assert.equal(verdictOf(rosterOf(3), own, peers), "diverged");
  }
});

test("a refused write, a lock and a bug are no damage, but an unreadable sector is", () => {
  const healer = new Healer(optionsOf());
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
  assert.deepEqual(new Healer(optionsOf(3)).diagnose(damage)?.roster, rosterOf(3));
  assert.equal(new Healer(optionsOf(2)).diagnose(damage), undefined);
});

test("entries that the leader missed are remembered across a restart; other damage is found anew", () => {
  const options = optionsOf();
  new Healer(options).diagnose(damage);
  assert.equal(asksPeers(options), false);
  new Healer(options).diagnose(new LostEntriesError("tocommit(9) is out of range"));
  assert.equal(asksPeers(options), true);
});

test("a damaged record of a repair starts the repair again", () => {
  const options = optionsOf();
  writeWholeFile(options.disk, repairFile(options).path, encodeUtf8('{"stage":"disarming"}\n0\n'));
  assert.equal(asksPeers(options), true);
  assert.throws(
    () => new Healer({ ...options, isEnabled: false }),
    /unfinished repair, is damaged/,
  );
});

test("--force-new-cluster is refused on a member that is half refilled", () => {
  const options = optionsOf();
  repairFile(options).write({ ...new Healer(options).diagnose(damage)!, stage: "refilling" });
  assert.throws(() => new Healer({ ...options, forceNewCluster: true }), /would lose data/);
});

test("a roster without log and database does not make a new member look damaged", () => {
  const options = optionsOf();
  assert.throws(() => new Healer(options).checkLogExists(), /the log in .* is missing/);
  options.disk.rmtree("/data/member/snap");
  new Healer(options).checkLogExists();
  assert.equal(existsOn(options.disk, "/data/member/roster"), false);
});

test("damaged files are kept only where the disk has room for their replacement", () => {
  const [spacious, tight] = [optionsOf(), optionsOf()];
  tight.disk.freeBytes = () => 100 * 2 ** 20;
  for (const options of [spacious, tight]) setAside(options, "database");
  assert.deepEqual([spacious, tight].map(keptPaths), [["/data/member/snap.damaged"], []]);
});

test("files that only differ from the peers' are kept on any disk", () => {
  const options = optionsOf();
  options.disk.freeBytes = () => 100 * 2 ** 20;
  setAside(options, "content");
  assert.deepEqual(keptPaths(options), ["/data/member/snap.damaged"]);
});

test("a member alone is advised the restore command that fits its backup", () => {
  const adviceOf = (hasBackup: boolean): string => {
    let advice = "";
    const log = {
      ...silentLog,
      error: (_: string, fields = {}) => (advice = JSON.stringify(fields)),
    };
    new Healer({ ...optionsOf(1), log, hasBackup }).diagnose(damage);
    return advice;
  };
  assert.match(adviceOf(true), /run `quorate restore --data-dir NEW`/);
  assert.match(adviceOf(false), /run `etcdutl snapshot restore BACKUP/);
});

test("a process ends at the sixth damage within an hour", async () => {
  const config = configFrom(parseFlags(["--data-dir=/data"], {}));
  let [starts, closed] = [0, 0];
  const deps = { config, log: silentLog, host: optionsOf(), fail: assert.ifError };
  const supervisor = new Supervisor(deps, (run) => {
    starts++;
    run.onAbort(() => closed++);
    return Promise.reject(damage);
  });
  await assert.rejects(supervisor.start(), damage);
  // The last run releases its ports and locks too, so that an embedding program can start again.
  assert.deepEqual({ starts, closed }, { starts: 6, closed: 6 });
});
