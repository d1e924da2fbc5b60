// etcd exits on a full disk and cannot restart. Quorate serves reads, refuses writes, and
// recovers when space is freed. Needs root, to mount a small file system.
import assert from "node:assert/strict";
import { mkdtempDisposableSync, readFileSync, rmSync, statSync, truncateSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { etcdctl, run } from "./command.ts";
import { databaseOf, inspectDatabase } from "./directory.ts";
import { ServerProcess } from "./server-process.ts";
import {
  enlarge,
  fill,
  megabyte,
  putBytes,
  sizeMegabytes,
  smallDisk,
  storeMegabyte,
} from "./small-disk.ts";
import { connect } from "../../src/client/index.ts";
import { fill as fillQuota, outputOf, refusalOf } from "../support/quorate.ts";
import { projectRoot } from "../support/project-root.ts";
import { waitMsMax } from "../support/wait-limit.ts";
import { untilTrue } from "../support/until.ts";

async function checkReports({ endpoint }: ServerProcess): Promise<void> {
  const page = async (path: string): Promise<string> =>
    (await fetch(`http://${endpoint}/${path}`)).text();
  assert.match(await page("metrics"), /^quorate_disk_full\{directory="data"\} 1$/m);
  assert.match(await page("health"), /DISK FULL/);
  assert.match(await page("health?exclude=NOSPACE"), /"true"/);
  const { stdout } = await run(join(projectRoot, "bin/quorate"), [
    "doctor",
    `--endpoints=${endpoint}`,
  ]);
  assert.match(stdout, /refuses writes, because the disk of its data directory is full/);
}

test("a full disk refuses writes, answers reads, and recovers when space is free", async (t) => {
  const disk = await smallDisk(t);
  if (disk === undefined) return;
  try {
    using logs = mkdtempDisposableSync(join(tmpdir(), "quorate-audit-"));
    const auditLog = join(logs.path, "audit.log");
    const flags = [`--quorate-audit-log=${auditLog}`];
    await using server = await ServerProcess.start({ kind: "quorate", parent: disk, flags });
    const put = (key: string): Promise<{ code: number | null; stderr: string }> =>
      etcdctl(server.endpoint, ["put", key, "value"]);
    const get = async (key: string): Promise<string> => {
      const got = await etcdctl(server.endpoint, ["get", key, "--print-value-only"]);
      return got.stdout.trim();
    };
    assert.equal((await put("before")).code, 0);
    for (const restart of ["never", "while full", "after freeing"]) {
      const ballast = fill(disk);
      let refused = { code: 0 as number | null, stderr: "" };
      await untilTrue("a write is refused", async () => {
        refused = await put("while");
        return refused.code !== 0;
      });
      assert.match(refused.stderr, /mvcc: database space exceeded/);
      assert.equal(await get("before"), "value");
      assert.equal((await etcdctl(server.endpoint, ["alarm", "list"])).stdout, "");
      if (restart === "never") await checkReports(server);
      if (restart === "while full") {
        await server.kill();
        await server.restart();
        assert.equal(await get("before"), "value");
        assert.notEqual((await put("while")).code, 0);
      }
      if (restart === "after freeing") await server.end("SIGTERM");
      rmSync(ballast);
      if (restart === "after freeing") await server.restart();
      await untilTrue("a write succeeds again", async () => (await put("after")).code === 0);
      assert.equal(await get("after"), "value");
    }
    await server.end("SIGTERM");
    const refusals = readFileSync(auditLog, "utf8")
      .split("\n")
      .filter((line) => line.includes("database space exceeded"));
    assert.ok(refusals.length > 0);
    for (const line of refusals) assert.match(line, /"result":"refused"/);
    await inspectDatabase(databaseOf(server.dataDirectory));
    flags.length = 0;
    await server.handOver("etcd");
    assert.equal(await get("before"), "value");
  } finally {
    await run("umount", ["-l", disk]);
    rmSync(disk, { recursive: true, force: true });
  }
});

/**
 * Fills the disk during writes, so that the log ends in half a record. The member is frozen
 * meanwhile, or it would notice in time and refuse the writes. Returns the acknowledged keys.
 */
async function fillDuringWrites(server: ServerProcess, disk: string): Promise<string[]> {
  const keys: string[] = [];
  const write = async (key: string): Promise<void> => {
    if (await putBytes(server, key)) keys.push(key);
  };
  for (let at = 0; at < 25; at++) await write(`before/${at}`);
  await untilTrue("the log finds the disk full", async () => {
    rmSync(join(disk, "ballast"), { force: true });
    const writes = Array.from({ length: 12 }, (_, at) => write(`during/${keys.length}/${at}`));
    await Promise.race(writes);
    process.kill(server.pid, "SIGSTOP");
    fill(disk);
    process.kill(server.pid, "SIGCONT");
    await Promise.all(writes);
    return server.log.includes("no disk space for the write-ahead log");
  });
  return keys;
}

for (const [signal, freeMegabytes] of [
  ["SIGKILL", 20],
  ["SIGTERM", 0],
] as const) {
  test(`after ${signal} on a full disk, a start with ${freeMegabytes} MB free finds no damage`, async (t) => {
    const disk = await smallDisk(t);
    if (disk === undefined) return;
    try {
      await using server = await ServerProcess.start({ kind: "quorate", parent: disk });
      const keys = await fillDuringWrites(server, disk);
      const exit = await server.end(signal, 20_000);
      assert.equal(exit.signal, signal, server.log.slice(-2000));
      await enlarge(disk, freeMegabytes);
      const started = server.restart();
      await untilTrue("the log is repaired", () => server.log.includes("repaired WAL"));
      if (freeMegabytes === 0) await enlarge(disk, sizeMegabytes);
      await started;
      assert.doesNotMatch(server.log, /damage/);
      const { stdout } = await etcdctl(server.endpoint, ["get", "", "--prefix", "--keys-only"]);
      const stored = stdout.split("\n");
      assert.deepEqual(
        keys.filter((key) => !stored.includes(key)),
        [],
      );
    } finally {
      await run("umount", ["-l", disk]);
      rmSync(disk, { recursive: true, force: true });
    }
  });
}

test("space recover gives up history for a full disk only if that can help", async (t) => {
  const disk = await smallDisk(t);
  if (disk === undefined) return;
  try {
    await using server = await ServerProcess.start({ kind: "quorate", parent: disk });
    await using etcd = connect({ endpoints: server.endpoint, timeoutMs: waitMsMax });
    /** Leaves too little space for writes, but enough for the member's own records. */
    const crowd = async (): Promise<string> => {
      // This commits the last writes, which would otherwise take that space afterwards.
      await etcd.maintenance.defragment();
      const ballast = fill(disk);
      truncateSync(ballast, statSync(ballast).size - 10 * megabyte);
      await untilTrue("a write is refused", async () => !(await putBytes(server, "small", 1)));
      return ballast;
    };
    for (const value of ["1", "2", "3"]) await etcd.put("a", value);
    const ballast = await crowd();
    assert.match(await refusalOf(etcd, "space", "recover"), /Free disk space/);
    rmSync(ballast);
    await outputOf(etcd, "space", "recover");
    assert.equal(await etcd.maintenance.oldestRevision(), 1);

    for (let at = 0; at < 40; at++) await storeMegabyte(server, "large");
    await crowd();
    assert.match(await outputOf(etcd, "space", "recover"), /forgot history/);
    const { revision } = await etcd.put("a", "4");
    assert.ok((await etcd.maintenance.oldestRevision()) < revision - 10);
  } finally {
    await run("umount", ["-l", disk]);
    rmSync(disk, { recursive: true, force: true });
  }
});

test("space recover needs no room for a copy of the history that it discards (Go's etcd)", async (t) => {
  const disk = await smallDisk(t);
  if (disk === undefined) return;
  try {
    const flags = [`--quota-backend-bytes=${32 * megabyte}`, "--backend-batch-limit=1"];
    await using server = await ServerProcess.start({ kind: "etcd", parent: disk, flags });
    await using etcd = connect({ endpoints: server.endpoint, timeoutMs: waitMsMax });
    const leave = (megabytes: number): void => {
      const ballast = fill(disk);
      truncateSync(ballast, statSync(ballast).size - megabytes * megabyte);
    };
    await fillQuota(etcd);
    leave(22);
    await outputOf(etcd, "space", "recover");
    const { revision } = await etcd.put("a", "1");
    assert.ok((await etcd.maintenance.oldestRevision()) < revision - 10);

    leave(5);
    assert.match(await refusalOf(etcd, "space", "recover"), /delete its unfinished copy/);
  } finally {
    await run("umount", ["-l", disk]);
    rmSync(disk, { recursive: true, force: true });
  }
});
