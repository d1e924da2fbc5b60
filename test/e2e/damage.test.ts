// Flips a bit in the database. etcd serves the wrong value, and Quorate must detect it first.
import assert from "node:assert/strict";
import { test } from "node:test";
import { flipBitOf } from "../healing/damage.ts";
import { etcdctl } from "./command.ts";
import { databaseOf, inspectDatabase } from "./directory.ts";
import { ServerProcess } from "./server-process.ts";

test("a flipped bit in a stored value stops the start with file, offset and advice", async () => {
  const value = "the value that is damaged later on";
  await using server = await ServerProcess.start({ kind: "quorate" });
  for (let key = 0; key < 50; key++) {
    const done = await etcdctl(server.endpoint, ["put", `key${key}`, `${value} ${key}`]);
    assert.equal(done.code, 0, done.stderr);
  }
  await server.end("SIGTERM");
  const database = databaseOf(server.dataDirectory);
  await inspectDatabase(database);
  flipBitOf(database, `${value} 20`);
  await assert.rejects(server.restart(), (error: Error) => {
    assert.match(error.message, /member\/snap\/db: offset \d+: page \d+: checksum mismatch/);
    assert.match(error.message, /Restore this member from a snapshot/);
    return true;
  });
});

test("after etcd has written to the directory, our checksums are rebuilt without a refusal", async () => {
  await using server = await ServerProcess.start({ kind: "quorate" });
  for (const kind of ["etcd", "quorate", "etcd", "quorate"] as const) {
    const put = await etcdctl(server.endpoint, ["put", "turn", kind]);
    assert.equal(put.code, 0, put.stderr);
    await server.end("SIGTERM");
    await server.handOver(kind);
    const got = await etcdctl(server.endpoint, ["get", "turn", "--print-value-only"]);
    assert.equal(got.stdout.trim(), kind);
  }
});
