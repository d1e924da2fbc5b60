// Releases stored revision times, authors, backups and exports. Every later version reads them whole.
import assert from "node:assert/strict";
import { copyFileSync, readFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { nodeCodec } from "../../src/backup/archive/compression.ts";
import { readRetentionRecord } from "../../src/backup/archive/retention-record.ts";
import { Archive } from "../../src/backup/index.ts";
import { FolderStore } from "../../src/backup/store/folder-store.ts";
import { nodeFiles } from "../../src/backup/store/node-files.ts";
import { parseImport } from "../../src/centre/transfer/index.ts";
import { nodeHost } from "../../src/io/host/node/index.ts";
import { etcdctl } from "../e2e/command.ts";
import { freePorts, ServerProcess } from "../e2e/server-process.ts";
import {
  allKeys,
  ctl,
  flagsFor,
  hashOf,
  keysOf,
  quorate,
  type Release,
  releasesSince,
  startOn,
  unpack,
  openedReleases,
  withAutopilot,
  withFirstBackups,
} from "./released-data.ts";

const pairsOf = (json: string): string[][] =>
  (JSON.parse(json) as { kvs: { key: string; value: string }[] }).kvs.map(({ key, value }) => [
    key,
    value,
  ]);

async function checkHistory(server: ServerProcess, release: Release): Promise<void> {
  assert.equal(await allKeys(server), keysOf(release.text("last.keys.json")));
  const wanted = hashOf(release.text("hashkv.json"));
  const hash = await ctl(server, "endpoint", "hashkv", `--rev=${wanted.revision}`, "-w", "json");
  assert.deepEqual(hashOf(hash), wanted);
  const history = await quorate("history", "key/1", "--show-secrets", ...flagsFor(server));
  assert.equal(history, release.text("key-1.history"));
}

const accessOf = async (server: ServerProcess): Promise<string> =>
  (await ctl(server, "user", "get", "ann")) +
  (await ctl(server, "role", "get", "reader")) +
  (await ctl(server, "lease", "list"));

async function copyOfStore(t: TestContext, release: Release, name?: string): Promise<string> {
  const store = mkdtempSync(join(tmpdir(), "quorate-released-"));
  t.after(() => rmSync(store, { recursive: true }));
  await unpack(release.path("backups.tar.gz"), store, name);
  return store;
}

/** Returns the flags that name a copy of the store. */
async function storeOf(t: TestContext, release: Release, name?: string): Promise<string[]> {
  const store = await copyOfStore(t, release, name);
  const isPlain = name === "compressed" || name === "plain";
  return [
    `--dir=${store}`,
    ...(isPlain ? [] : [`--encryption-key-file=${release.path("backup.key")}`]),
  ];
}

const restored = (...flags: string[]): Promise<ServerProcess> =>
  ServerProcess.start({
    kind: "quorate",
    prepare: async ({ dataDirectory, peerUrl }) => {
      const member = [`--data-dir=${dataDirectory}`, `--initial-cluster=default=${peerUrl}`];
      await quorate("restore", "--bump-revision=0", ...member, ...flags);
    },
  });

test("a data directory of 0.2.0-early keeps its keys, its hash and the times of its revisions", async () => {
  await using server = await startOn(withFirstBackups.path("timed.tar.gz"));
  await checkHistory(server, withFirstBackups);
});

test("an encrypted backup of 0.2.0-early restores its last moment, and an earlier revision", async (t) => {
  const store = await storeOf(t, withFirstBackups);
  await using last = await restored(...store);
  assert.equal(await allKeys(last), keysOf(withFirstBackups.text("last.keys.json")));
  assert.equal(await ctl(last, "user", "list"), "ann\n");
  assert.match(await ctl(last, "lease", "list"), /^found 1 leases/);
  await using earlier = await restored(...store, "--at=20");
  assert.equal(await allKeys(earlier), keysOf(withFirstBackups.text("at-20.keys.json")));
});

for (const release of openedReleases) {
  test(`a directory of ${release.version} under the autopilot keeps its history, users, repairs and limits`, async () => {
    const [client = 0, peer = 0] = await freePorts(2);
    await using server = await ServerProcess.start({
      kind: "quorate",
      flags: ["--quorate-autopilot", `--quorate-limits-file=${release.path("limits.yaml")}`],
      address: { name: "r", ports: [client, peer], initialCluster: `r=http://127.0.0.1:${peer}` },
      prepare: async ({ dataDirectory }) => {
        await unpack(release.path("piloted.tar.gz"), dataDirectory);
        copyFileSync(release.path("repairs"), join(dataDirectory, "member/repairs"));
      },
    });
    await checkHistory(server, release);
    assert.equal(await accessOf(server), release.text("access.txt"));
    const metrics = await (await fetch(`http://${server.endpoint}/metrics`)).text();
    assert.match(metrics, /^quorate_repairs_total 1$/m);
    assert.match((await etcdctl(server.endpoint, ["put", "full/3", ""])).stderr, /full\//);
  });

  for (const name of ["encrypted", "compressed", "plain", "saved"]) {
    test(`the store "${name}" of ${release.version} is whole, and restores its last moment`, async (t) => {
      const store = await storeOf(t, release, name);
      await quorate("backup", "verify", "--all", ...store);
      await using server = await restored(...store);
      assert.equal(await allKeys(server), keysOf(release.text("last.keys.json")));
      assert.equal(await accessOf(server), release.text("access.txt"));
    });
  }

  test(`a store of ${release.version} restores an earlier revision, and the same by its time`, async (t) => {
    const store = await storeOf(t, release, "encrypted");
    for (const moment of ["20", release.text("at-20.time").trim()]) {
      await using server = await restored(...store, `--at=${moment}`);
      assert.equal(await allKeys(server), keysOf(release.text("at-20.keys.json")));
    }
  });
}

for (const release of releasesSince("0.10.0")) {
  test(`the stores of ${release.version} keep their retention`, async (t) => {
    for (const [name, kind, limits] of [
      ["encrypted", "scheduled", { count: 5 }],
      ["compressed", "scheduled", { count: 7, age: 30 * 24 * 3_600_000 }],
      ["saved", "saved", { count: Infinity }],
    ] as const) {
      const store = new FolderStore(nodeFiles(), await copyOfStore(t, release, name));
      const archive = new Archive(store, { keys: [], host: nodeHost, codec: nodeCodec() });
      assert.deepEqual((await readRetentionRecord(archive, kind)).limits, limits, name);
    }
  });
}

for (const release of releasesSince("0.7.0")) {
  test(`a directory of ${release.version} keeps the authors of its changes`, async () => {
    await using server = await startOn(release.path("authors.tar.gz"));
    const history = await quorate(
      "history",
      "key",
      "--user=ann:pw",
      "--show-secrets",
      ...flagsFor(server),
    );
    assert.match(history, /by ann/);
    assert.equal(history, release.text("authors.history"));
  });
}

for (const file of ["export.ndjson", "export.yaml"]) {
  test(`${file} of 0.2.0-early imports the keys and values that were exported`, async () => {
    await using server = await ServerProcess.start({ kind: "quorate" });
    await quorate("import", withFirstBackups.path(file), ...flagsFor(server));
    const imported = await ctl(server, "get", "--prefix", "", "-w", "json");
    assert.deepEqual(pairsOf(imported), pairsOf(withFirstBackups.text("last.keys.json")));
  });
}

for (const release of withAutopilot) {
  test(`each export of ${release.version} is read as the keys and values that were exported`, () => {
    const parsed = (name: string) =>
      parseImport(readFileSync(release.path(name)), { name }).keys.map(({ key, value }) =>
        [key, value].map((bytes) => Buffer.from(bytes!).toString("hex")),
      );
    const stored = parsed("last.keys.json");
    assert.ok(stored.length > 0);
    for (const format of ["ndjson", "yaml"]) assert.deepEqual(parsed(`export.${format}`), stored);
    // CSV cannot mark a lease, and these recordings have left the leased key out of it.
    const lacksLeased = ["0.10.0-second", "0.11.0-second"].includes(release.version);
    const skipped = lacksLeased && Buffer.from("leased").toString("hex");
    const inCsv = stored.filter(([key]) => key !== skipped);
    assert.deepEqual(parsed("export.csv"), inCsv);
  });
}
