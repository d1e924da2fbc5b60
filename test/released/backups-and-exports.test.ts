// Release 0.2 stored revision times, backups and exports. Every later version reads them whole.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { run } from "../e2e/command.ts";
import { ServerProcess } from "../e2e/server-process.ts";
import { projectRoot } from "../project-root.ts";
import { allKeys, ctl, hashOf, keysOf, startOn, unpack } from "./released-data.ts";

const pathOf = (file: string): string => join(import.meta.dirname, "f5d0398", file);
const textOf = (file: string): string => readFileSync(pathOf(file), "utf8");

async function quorate(...args: string[]): Promise<string> {
  const done = await run(join(projectRoot, "bin/quorate"), args, { environment: { TZ: "UTC" } });
  assert.equal(done.code, 0, done.stdout + done.stderr);
  return done.stdout;
}

const at = ({ endpoint }: ServerProcess): string[] => [
  `--endpoints=${endpoint}`,
  "--command-timeout=60s",
];

test("a data directory keeps its keys, its hash and the times of its revisions", async () => {
  await using server = await startOn(pathOf("timed.tar.gz"));
  assert.equal(await allKeys(server), keysOf(textOf("last.keys.json")));
  const wanted = hashOf(textOf("hashkv.json"));
  const hash = await ctl(server, "endpoint", "hashkv", `--rev=${wanted.revision}`, "-w", "json");
  assert.deepEqual(hashOf(hash), wanted);
  assert.equal(await quorate("history", "key/1", ...at(server)), textOf("key-1.history"));
});

for (const [keys, ...moment] of [["last.keys.json"], ["at-20.keys.json", "--at=20"]] as const) {
  test(`an encrypted backup restores ${keys}`, async (t) => {
    const store = mkdtempSync(join(tmpdir(), "quorate-released-"));
    t.after(() => rmSync(store, { recursive: true }));
    await unpack(pathOf("backups.tar.gz"), store);
    await using server = await ServerProcess.start({
      kind: "quorate",
      prepare: async ({ dataDirectory, peerUrl }) => {
        await quorate(
          "restore",
          `--dir=${store}`,
          `--encryption-key-file=${pathOf("backup.key")}`,
          `--data-dir=${dataDirectory}`,
          `--initial-cluster=default=${peerUrl}`,
          ...moment,
        );
      },
    });
    assert.equal(await allKeys(server), keysOf(textOf(keys)));
    if (moment.length > 0) return;
    assert.equal(await ctl(server, "user", "list"), "ann\n");
    assert.match(await ctl(server, "lease", "list"), /^found 1 leases/);
  });
}

const pairsOf = (json: string): string[][] =>
  (JSON.parse(json) as { kvs: { key: string; value: string }[] }).kvs.map(({ key, value }) => [
    key,
    value,
  ]);

for (const file of ["export.ndjson", "export.yaml"]) {
  test(`${file} imports the keys and values that were exported`, async () => {
    await using server = await ServerProcess.start({ kind: "quorate" });
    await quorate("import", pathOf(file), ...at(server));
    const imported = await ctl(server, "get", "--prefix", "", "-w", "json");
    assert.deepEqual(pairsOf(imported), pairsOf(textOf("last.keys.json")));
  });
}
