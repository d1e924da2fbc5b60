// The applications, canaries, reports and files of services and renderers that a release stored keep their meaning.
import assert from "node:assert/strict";
import { copyFileSync, existsSync, mkdirSync, realpathSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { connect } from "../../src/client/index.ts";
import {
  checkChanges,
  readApplications,
  readSnapshotOfChanges,
  withinTime,
} from "../../src/centre/applications/index.ts";
import { Fleet } from "../../src/centre/delivery/index.ts";
import { decisionsPrefix, parseDecision, requestsPrefix } from "../../src/settings/index.ts";
import { freePorts, ServerProcess } from "../e2e/server-process.ts";
import { projectRoot } from "../support/project-root.ts";
import { untilTrue } from "../support/until.ts";
import { waitMsMax } from "../support/wait-limit.ts";
import { flagsFor, quorate, releasesSince, startOn } from "./released-data.ts";
import { checkFlag, reloadFlag, Renderer } from "./renderer.ts";

const pool = Buffer.from("prod/pool");
const stored = { db: { host: "值" }, pool: 99 };

for (const release of releasesSince("0.9.0")) {
  test(`an application of ${release.version} keeps its environments, its schema and its override`, async () => {
    await using server = await startOn(release.path("applications.tar.gz"));
    await using etcd = connect({ endpoints: server.endpoint, timeoutMs: waitMsMax });
    const known = await readApplications(etcd);
    const environments = ["staging", "prod"].map((name) => ({ name, prefixes: [`${name}/`] }));
    assert.partialDeepStrictEqual(known.applications, [
      { name: "shop", definition: { environments } },
    ]);
    for (const [value, outcome] of Object.entries({ 50: "passed", 51: "failed" })) {
      const changes = [{ key: pool, wanted: { value: Buffer.from(value) } }];
      const snapshot = await readSnapshotOfChanges(etcd, known, changes, { at: known.revision });
      const { keys } = await withinTime((run) => checkChanges(snapshot, changes, run));
      assert.equal(keys[0]?.outcome, outcome);
    }
    const [decision] = await etcd.list({ prefix: decisionsPrefix }).all();
    assert.partialDeepStrictEqual(parseDecision(decision!.bytes), { overridesSchema: true });
  });

  test(`a canary of ${release.version} is still delivered, and its service is counted`, async () => {
    await using server = await startOn(release.path("applications.tar.gz"));
    await using etcd = connect({ endpoints: server.endpoint, timeoutMs: waitMsMax });
    const approved = (await etcd.get(pool))!.modRevision;
    const question = { kind: "change", revision: approved, changes: [{ key: pool }] } as const;
    const { rows } = await (await Fleet.read(etcd)).judge(question);
    // The reports of 0.9.0 do not say enough, so their machines count as unknown.
    assert.partialDeepStrictEqual(rows, [
      { name: "web1", state: release.version === "0.9.0" ? "unreadable" : "canary" },
    ]);
    await using settings = await etcd.settings("prod/", { report: "web2", canary: "prod/first" });
    assert.deepEqual(settings.value, { ...stored, pool: 20 });
  });

  test(`a service starts from its cache of ${release.version}, without a cluster`, async () => {
    const [unusedPort] = await freePorts(1);
    await using etcd = connect(`127.0.0.1:${unusedPort}`);
    const cache = release.path("settings.cache");
    await using settings = await etcd.settings("prod/", { cache, timeoutMs: 100 });
    assert.deepEqual(settings.value, stored);
  });

  test(`a file that ${release.version} rendered and checked is only reloaded`, async () => {
    await using server = await ServerProcess.start({ kind: "quorate" });
    await using etcd = connect({ endpoints: server.endpoint, timeoutMs: waitMsMax });
    await etcd.put(pool, "20");
    const directory = realpathSync(dirname(server.dataDirectory));
    const renderer = new Renderer({ build: projectRoot, directory, endpoint: server.endpoint });
    copyFileSync(release.path("rendered.txt"), renderer.output);
    const { ino } = statSync(renderer.output);
    mkdirSync(dirname(renderer.recordPath("reloaded")), { mode: 0o700 });
    for (const kind of ["reloaded", "checked", "json"] as const)
      if (existsSync(release.path(`rendered.${kind}`)))
        copyFileSync(release.path(`rendered.${kind}`), renderer.recordPath(kind));
    await using _watcher = renderer.watch(checkFlag, reloadFlag);
    await untilTrue("the reload", () => existsSync(join(directory, "reloaded")));
    assert.ok(!existsSync(join(directory, "checked")));
    assert.equal(statSync(renderer.output).ino, ino);
  });
}

const prod = { app: "shop", env: "prod" };
const settingsWith = (limit: number): object => ({
  debug: false,
  pin: "123456",
  timeout: 30,
  proxy: null,
  pool: 10,
  password: "4711",
  limits: Object.fromEntries(Array.from({ length: 127 }, (_, at) => [`n${at}`, limit])),
});

for (const release of releasesSince("0.10.0")) {
  test(`an environment of ${release.version} keeps its types, its secret, its schema and its roles`, async () => {
    await using server = await startOn(release.path("environments.tar.gz"));
    await using etcd = connect({ endpoints: server.endpoint, timeoutMs: waitMsMax });
    await using settings = await etcd.settings({ ...prod, report: false });
    assert.deepEqual(settings.value, settingsWith(1));
    assert.equal((await etcd.get("secrets/shop/prod/password"))?.text, "4711");
    const known = await readApplications(etcd);
    const changes = [{ key: Buffer.from("shop/prod/pool"), wanted: { value: Buffer.from("51") } }];
    const snapshot = await readSnapshotOfChanges(etcd, known, changes, { at: known.revision });
    const { keys } = await withinTime((run) => checkChanges(snapshot, changes, run));
    assert.equal(keys[0]?.outcome, "failed");
    const access = await quorate("app", "access", "shop", ...flagsFor(server));
    assert.match(access, /\bann\b/);
    assert.doesNotMatch(access, /update-roles/);
  });

  test(`a large request of ${release.version} keeps its canary, and can be approved`, async () => {
    await using server = await startOn(release.path("environments.tar.gz"));
    await using etcd = connect({ endpoints: server.endpoint, timeoutMs: waitMsMax });
    const { rows, ended } = await (
      await Fleet.read(etcd)
    ).judge({ kind: "current", environment: prod });
    assert.partialDeepStrictEqual([...rows, ...ended], [{ name: "web1", followsDefinition: true }]);
    const [decision] = await etcd.list({ prefix: decisionsPrefix }).all();
    assert.partialDeepStrictEqual(parseDecision(decision!.bytes), { outcome: "applied" });
    await using picked = await etcd.settings({ ...prod, report: "web1" });
    assert.deepEqual(picked.value, settingsWith(2));
    const [request] = await etcd.list({ prefix: requestsPrefix }).all();
    assert.partialDeepStrictEqual(request!.json(), { version: 2 });
    const id = request!.key.slice(requestsPrefix.length);
    await quorate(
      "request",
      "approve",
      id,
      `--revision=${request!.modRevision}`,
      ...flagsFor(server),
    );
    await using other = await etcd.settings({ ...prod, report: false });
    assert.deepEqual(other.value, settingsWith(2));
  });

  test(`a service of an application starts from its cache of ${release.version}`, async () => {
    const [unusedPort] = await freePorts(1);
    await using etcd = connect(`127.0.0.1:${unusedPort}`);
    const cache = release.path("environment.cache");
    await using settings = await etcd.settings({ ...prod, cache, timeoutMs: 100 });
    assert.deepEqual(settings.value, settingsWith(1));
  });
}
