// Every version opens the data directories of format 1 whole, and Go's etcd opens them after it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { etcdctl } from "../e2e/command.ts";
import { backingKind, type ServerProcess } from "../e2e/server-process.ts";
import { allKeys, ctl, hashOf, keysOf, startOn } from "./released-data.ts";

const folder = join(import.meta.dirname, "fdd1856");

/** Checks ours, then Go's etcd on the same directory, then ours again. */
async function onBothServers(server: ServerProcess, check: () => Promise<void>): Promise<void> {
  await check();
  // Go's etcd takes its turn when test/conformance runs this file.
  for (const next of [backingKind, "quorate"] as const) {
    await server.end("SIGTERM");
    await server.handOver(next);
    await check();
  }
}

test("a directory keeps its keys, hash, user, role, lease and member", async () => {
  const textOf = (file: string): string => readFileSync(join(folder, `plain.${file}`), "utf8");
  const expected = textOf("expect");
  const wanted = hashOf(textOf("hashkv.json"));
  await using server = await startOn(join(folder, "plain.tar.gz"));
  await onBothServers(server, async () => {
    assert.equal(await allKeys(server), keysOf(textOf("keys.json")));
    const hash = await ctl(server, "endpoint", "hashkv", `--rev=${wanted.revision}`, "-w", "json");
    assert.deepEqual(hashOf(hash), wanted);
    // Each start has another client port.
    const members = (await ctl(server, "member", "list")).replace(
      /127\.0\.0\.1:\d+, false/,
      "CLIENT",
    );
    assert.ok(expected.replace(/127\.0\.0\.1:\d+, false/, "CLIENT").includes(members), members);
    for (const args of [
      ["user", "get", "ann"],
      ["role", "get", "reader"],
      ["lease", "list"],
    ]) {
      const output = await ctl(server, ...args);
      assert.ok(expected.includes(output.trim()), `${server.kind}, ${args.join(" ")}: ${output}`);
    }
  });
});

test("a directory with auth on keeps its passwords and permissions", async () => {
  const textOf = (file: string): string => readFileSync(join(folder, `auth.${file}`), "utf8");
  const [root = "", ann = ""] = textOf("users").split("\n");
  const wanted = hashOf(textOf("hashkv.json"));
  await using server = await startOn(join(folder, "auth.tar.gz"));
  await onBothServers(server, async () => {
    assert.equal(
      (await ctl(server, `--user=${ann}`, "get", "key/1")).trim(),
      textOf("expect").trim(),
    );
    const refused = await etcdctl(server.endpoint, [`--user=${ann}`, "get", "other/1"]);
    assert.match(refused.stderr, /permission denied/);
    assert.match((await etcdctl(server.endpoint, ["get", "key/1"])).stderr, /user name is empty/);
    const rev = `--rev=${wanted.revision}`;
    const hash = await ctl(server, `--user=${root}`, "endpoint", "hashkv", rev, "-w", "json");
    assert.deepEqual(hashOf(hash), wanted);
  });
});
