// Compares the warnings and refusals of both servers for unusual data directories.
import assert from "node:assert/strict";
import { chmodSync, globSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { connect } from "../../src/client/index.ts";
import { ClusterRecords } from "../../src/core/apply/index.ts";
import { FileBackend } from "../../src/io/backend/index.ts";
import { nodeDisk } from "../../src/io/host/node/index.ts";
import { waitMsMax } from "../support/wait-limit.ts";
import { bothKinds, type Kind, ServerProcess } from "./server-process.ts";

/** Returns the warnings of one run, without their varying parts. */
async function warningsOf(kind: Kind): Promise<string[]> {
  await using server = await ServerProcess.start({
    kind,
    prepare: async ({ dataDirectory }) => {
      mkdirSync(dataDirectory);
      chmodSync(dataDirectory, 0o2775);
      mkdirSync(join(dataDirectory, "member"), { mode: 0o700 });
      writeFileSync(join(dataDirectory, "notes.txt"), "");
      mkdirSync(join(dataDirectory, "lost+found"));
    },
  });
  const lines = server.log.split("\n").filter((line) => /file permission|invalid file/.test(line));
  return lines.map((line) => {
    const { ts: _time, caller: _caller, ...said } = JSON.parse(line) as Record<string, unknown>;
    return JSON.stringify(said).replaceAll(server.dataDirectory, "DATA");
  });
}

test("a directory that others may read and files that are not etcd's are warned of, as by etcd", async () => {
  const [theirs, ours] = [await warningsOf("etcd"), await warningsOf("quorate")];
  assert.equal(theirs.length, 3);
  assert.deepEqual(ours, theirs);
});

/** Sets the storage version, as an etcd of that version would. */
async function markStorage(dataDirectory: string, version: string): Promise<void> {
  const path = join(dataDirectory, "member/snap/db");
  const onFailure = (error: Error): never => {
    throw error;
  };
  const backend = FileBackend.open({ disk: nodeDisk, path, onFailure });
  new ClusterRecords(backend).saveStorageVersion(version);
  await new Promise<void>((done, fail) => {
    backend.commit((error) => (error ? fail(error) : done()));
    const step = (): void => void (backend.maybeCommit(performance.now()) && setImmediate(step));
    step();
  });
  backend.close();
}

test("a database of a newer etcd is refused, as by etcd, and not set back", async () => {
  await using server = await ServerProcess.start({ kind: "quorate" });
  await server.end("SIGTERM");
  await markStorage(server.dataDirectory, "3.8.0");
  for (const kind of bothKinds) {
    await assert.rejects(server.handOver(kind), /version \\"3\.8\.0\\" is not supported/);
  }
  await markStorage(server.dataDirectory, "3.7.0");
  await server.handOver("quorate");
});

test("a directory without .snap files opens whole, as after a downgrade from etcd 3.8", async () => {
  await using server = await ServerProcess.start({ kind: "etcd", flags: ["--snapshot-count=10"] });
  let keys = 0;
  for (const next of ["quorate", "etcd", "quorate"] as const) {
    {
      await using etcd = connect({ endpoints: server.endpoint, timeoutMs: waitMsMax });
      for (const last = keys + 35; keys < last; keys++) await etcd.put(`key/${keys}`, "");
    }
    await server.end("SIGTERM");
    const files = globSync(`${server.dataDirectory}/member/snap/*.snap`);
    assert.ok(files.length > 0);
    for (const file of files) rmSync(file);
    await server.handOver(next);
    await using etcd = connect({ endpoints: server.endpoint, timeoutMs: waitMsMax });
    assert.equal(await etcd.count({ prefix: "key/" }), keys);
  }
});
