import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { ClusterRecords } from "../../core/apply/index.ts";
import { revisionKey, sizeKeyValue, writeKeyValue } from "../../core/mvcc/index.ts";
import { type Disk, DiskError, type DiskFile, silentLog } from "../../io/host/index.ts";
import { nodeClock, nodeDisk, nodeRandom } from "../../io/host/node/index.ts";
import { readWal, validSnapshotEntries } from "../../io/wal/index.ts";
import { openBackend } from "../database-file.ts";
import { commitAll } from "../durability.ts";
import {
  createMovableFile,
  hashFile,
  type RestoreOptions,
  restoreSnapshot,
  snapshotStatus,
} from "../index.ts";

let folder: string;
let snapshotPath: string;
let made = 0;

before(async () => {
  folder = mkdtempSync(join(tmpdir(), "quorate-restore-"));
  snapshotPath = join(folder, "snapshot.db");
  nodeDisk.open(snapshotPath, { create: true }).close();
  await fill(snapshotPath, 500);
  appendFileSync(snapshotPath, createHash("sha256").update(readFileSync(snapshotPath)).digest());
});
after(() => rmSync(folder, { recursive: true, force: true }));

/** Creates a member's database with `revisions` revisions, and a membership that the restore must drop. */
async function fill(path: string, revisions: number): Promise<void> {
  const { FileBackend } = await import("../../io/backend/index.ts");
  const backend = FileBackend.open({ disk: nodeDisk, path, onFailure: () => {} });
  for (let revision = 2; revision < revisions + 2; revision++) {
    const fields = {
      key: Buffer.from(`key-${revision % 100}`),
      createRevision: 2 + (revision % 100),
      modRevision: revision,
      version: 1 + Math.floor(revision / 100),
      value: Buffer.alloc(200, revision),
      lease: 0n,
    };
    const bytes = new Uint8Array(sizeKeyValue(fields));
    writeKeyValue(fields, bytes, 0);
    backend.put("key", revisionKey(revision, 0), bytes);
  }
  const records = new ClusterRecords(backend);
  const old = { name: "old", peerUrls: ["http://old:1"], isLearner: false, clientUrls: [] };
  records.saveMember({ ...old, id: 77n });
  records.removeMember(78n);
  records.saveConsistentIndex(4711, 9);
  records.saveStorageVersion("3.7.0");
  await commitAll(backend);
  backend.close();
}

const newFolder = (): string => join(folder, `data-${made++}`);

function optionsFor(dataDirectory: string, change: Partial<RestoreOptions> = {}): RestoreOptions {
  return {
    disk: nodeDisk,
    clock: nodeClock,
    random: nodeRandom,
    log: silentLog,
    snapshotPath,
    dataDirectory,
    name: "b",
    initialCluster: "a=http://127.0.0.1:1,b=http://127.0.0.1:2,c=http://127.0.0.1:3",
    initialClusterToken: "restored",
    peerUrls: ["http://127.0.0.1:2"],
    ...change,
  };
}

test("a restored member has the snapshot's keys, and only the new cluster's initial members", async () => {
  const dataDirectory = newFolder();
  await restoreSnapshot(optionsFor(dataDirectory));
  const path = `${dataDirectory}/member/snap/db`;
  const at = { disk: nodeDisk, revision: 0 };
  assert.deepEqual(await hashFile({ ...at, path }), await hashFile({ ...at, path: snapshotPath }));
  const backend = await openBackend({ disk: nodeDisk, path, readOnly: true });
  try {
    const records = new ClusterRecords(backend);
    assert.deepEqual(
      records
        .members()
        .map(({ name }) => name)
        .toSorted(),
      ["a", "b", "c"],
    );
    assert.deepEqual(records.removedIds(), []);
    assert.deepEqual([records.consistentIndex(), records.term()], [3, 1]);
  } finally {
    backend.close();
  }
  const log = { disk: nodeDisk, directory: `${dataDirectory}/member/wal` };
  assert.deepEqual(
    validSnapshotEntries(log).map(({ index }) => index),
    [0, 3],
  );
  assert.equal(readWal(log, { index: 0, term: 0 }).hardState.commit, 3);
});

test("a raised revision is the newest, and everything up to it counts as compacted", async () => {
  const dataDirectory = newFolder();
  await restoreSnapshot(optionsFor(dataDirectory, { revisionBump: 1_000_000 }));
  const path = `${dataDirectory}/member/snap/db`;
  const { revision, compactRevision } = await hashFile({ disk: nodeDisk, path, revision: 0 });
  assert.deepEqual([revision, compactRevision], [1_000_501, 1_000_501]);
});

test("a directory that is in use is refused and stays as it is", async () => {
  const dataDirectory = newFolder();
  mkdirSync(join(dataDirectory, "something"), { recursive: true });
  await assert.rejects(restoreSnapshot(optionsFor(dataDirectory)), {
    message: `data-dir "${dataDirectory}" not empty or could not be read`,
  });
  const walDirectory = newFolder();
  mkdirSync(walDirectory);
  await assert.rejects(restoreSnapshot(optionsFor(newFolder(), { walDirectory })), {
    message: `wal-dir "${walDirectory}" exists`,
  });
  assert.deepEqual(nodeDisk.readdir(dataDirectory), ["something"]);
});

test("a snapshot with a wrong digest leaves the directory empty for the next attempt", async () => {
  const damaged = join(folder, "damaged.db");
  cpSync(snapshotPath, damaged);
  const file = nodeDisk.open(damaged);
  file.write(new Uint8Array(8), 20_000);
  file.close();
  const dataDirectory = newFolder();
  const reason =
    /^expected sha256 \[.*\], got \[.*\]: \S*damaged\.db has changed since it was saved$/;
  const options = optionsFor(dataDirectory, { snapshotPath: damaged });
  await assert.rejects(restoreSnapshot(options), { message: reason });
  assert.deepEqual(nodeDisk.readdir(dataDirectory), []);
  await restoreSnapshot(optionsFor(dataDirectory));
});

test("a copy of a member's database is restored only with the flag, and only if it is intact", async () => {
  const copy = join(folder, "copy.db");
  cpSync(snapshotPath, copy);
  const file = nodeDisk.open(copy);
  file.truncate(file.size() - 32);
  const options = { snapshotPath: copy, skipHashCheck: true };
  await restoreSnapshot(optionsFor(newFolder(), options));
  const { totalBytes } = await snapshotStatus({ disk: nodeDisk, path: copy });
  // The newest pages lie at the end.
  for (let at = 8192; at < totalBytes; at += 4096) file.write(Buffer.alloc(16, 0xff), at);
  file.close();
  const dataDirectory = newFolder();
  await assert.rejects(restoreSnapshot(optionsFor(dataDirectory, options)), /copy\.db/);
  assert.deepEqual(nodeDisk.readdir(dataDirectory), []);
});

/**
 * Wraps the real disk, and calls `onChange` before each change. It sees what a kill at that moment would
 * leave.
 */
function watched(onChange: () => void): Disk {
  const changing = new Set([
    "open",
    "rename",
    "unlink",
    "mkdir",
    "rmtree",
    "write",
    "writeInBackground",
    "truncate",
  ]);
  const wrap = <Port extends object>(port: Port): Port =>
    new Proxy(port, {
      get: (_target, name) => {
        const method: unknown = Reflect.get(port, name, port);
        if (typeof method !== "function") return method;
        return (...given: unknown[]): unknown => {
          if (changing.has(String(name))) onChange();
          const result: unknown = Reflect.apply(method, port, given);
          return name === "open" ? wrap(result as DiskFile) : result;
        };
      },
    });
  return wrap(nodeDisk);
}

/** What a server would do with the directories. */
function foundIn(dataDirectory: string, walDirectory: string): "nothing" | "refused" | "whole" {
  const exists = (path: string): boolean => nodeDisk.stat(path) !== undefined;
  const segment = nodeDisk.stat(`${walDirectory}/0000000000000000-0000000000000000.wal`);
  const hasMember = exists(`${dataDirectory}/member`);
  if (segment === undefined) {
    assert.ok(!hasMember, "without a log a server would begin a cluster on the restored keys");
    return "nothing";
  }
  if (segment.size === 0) return "refused";
  assert.ok(exists(`${dataDirectory}/member/snap/db`), "a log has its database");
  assert.equal(validSnapshotEntries({ disk: nodeDisk, directory: walDirectory }).length, 2);
  return "whole";
}

for (const where of ["within the data directory", "apart from it"]) {
  test(`no moment of a restore shows a server half a member: log ${where}`, async () => {
    const dataDirectory = newFolder();
    const walDirectory = where.startsWith("apart") ? newFolder() : `${dataDirectory}/member/wal`;
    const seen = new Set<string>();
    const onChange = (): void => void seen.add(foundIn(dataDirectory, walDirectory));
    await restoreSnapshot(optionsFor(dataDirectory, { disk: watched(onChange), walDirectory }));
    onChange();
    const refused = where.startsWith("apart") ? ["refused"] : [];
    assert.deepEqual([...seen], ["nothing", ...refused, "whole"]);
  });
}

test("a disk that fails at the last step leaves both directories free", async () => {
  const [dataDirectory, walDirectory] = [newFolder(), newFolder()];
  let renames = 0;
  const rename: Disk["rename"] = (from, to) => {
    // The third rename is the one that replaces the guard with the real WAL segment.
    if (from.includes(".restoring") && ++renames === 3) throw new DiskError("rename", from, "EIO");
    nodeDisk.rename(from, to);
  };
  const options = optionsFor(dataDirectory, { walDirectory, disk: { ...nodeDisk, rename } });
  await assert.rejects(restoreSnapshot(options), /input\/output error/);
  assert.deepEqual(nodeDisk.readdir(dataDirectory), []);
  assert.equal(nodeDisk.stat(walDirectory), undefined);
  await restoreSnapshot({ ...options, disk: nodeDisk });
});

test("the remains of an interrupted restore do not block the next one", async () => {
  const dataDirectory = newFolder();
  mkdirSync(join(dataDirectory, "member.restoring/snap"), { recursive: true });
  cpSync(snapshotPath, join(dataDirectory, "member.restoring/snap/db"));
  await restoreSnapshot(optionsFor(dataDirectory));
  assert.deepEqual(nodeDisk.readdir(dataDirectory), ["member"]);
});

test("a movable file becomes the member's database, after the same check as a copy", async () => {
  const database = readFileSync(snapshotPath).subarray(0, -32);
  const moving = (content: Uint8Array): RestoreOptions => {
    const built = { snapshotPath: `${newFolder()}.db`, skipHashCheck: true, movesSnapshot: true };
    const options = optionsFor(newFolder(), built);
    assert.ok(createMovableFile(options, built.snapshotPath));
    assert.deepEqual(readdirSync(options.dataDirectory), []);
    writeFileSync(built.snapshotPath, content);
    return options;
  };
  const sound = moving(database);
  const { ino } = statSync(sound.snapshotPath);
  await restoreSnapshot(sound);
  assert.equal(statSync(`${sound.dataDirectory}/member/snap/db`).ino, ino);

  const leafAt = database.indexOf("key-50") & ~4095;
  const damaged = moving(Buffer.from(database).fill(0, leafAt, leafAt + 4096));
  await assert.rejects(restoreSnapshot(damaged), /integrity check failed/);
  assert.deepEqual(readdirSync(damaged.dataDirectory), []);
});

test("no file is movable to another file system", () => {
  const rename = (from: string): never => {
    throw new DiskError("rename", from, "EXDEV");
  };
  const options = optionsFor(newFolder(), { disk: { ...nodeDisk, rename } });
  assert.equal(createMovableFile(options, `${newFolder()}.db`), false);
  assert.deepEqual(readdirSync(options.dataDirectory), []);
});
