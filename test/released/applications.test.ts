// The applications, canaries, reports and files of services and renderers that a release stored keep their meaning.
import assert from "node:assert/strict";
import { copyFileSync, existsSync, mkdirSync, realpathSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { connect } from "../../src/client/index.ts";
import { checkChanges, readApplications } from "../../src/configuration/applications/index.ts";
import { Fleet } from "../../src/configuration/delivery/index.ts";
import { decisionsPrefix, parseDecision } from "../../src/settings/index.ts";
import { freePorts, ServerProcess } from "../e2e/server-process.ts";
import { projectRoot } from "../project-root.ts";
import { untilTrue } from "../until.ts";
import { waitMsMax } from "../wait-limit.ts";
import { releasesSince, startOn } from "./released-data.ts";
import { checkFlag, reloadFlag, Renderer } from "./renderer.ts";

const pool = Buffer.from("prod/pool");
const stored = { db: { host: "值" }, pool: 99 };

for (const release of releasesSince("0.9.0")) {
  test(`an application of ${release.commit} keeps its environments, its schema and its override`, async () => {
    await using server = await startOn(release.path("applications.tar.gz"));
    await using etcd = connect({ endpoints: server.endpoint, timeoutMs: waitMsMax });
    const known = await readApplications(etcd);
    const environments = ["staging", "prod"].map((name) => ({ name, prefixes: [`${name}/`] }));
    assert.partialDeepStrictEqual(known.applications, [
      { name: "shop", definition: { environments } },
    ]);
    for (const [value, outcome] of Object.entries({ 50: "passed", 51: "failed" })) {
      const changes = [{ key: pool, wanted: { value: Buffer.from(value) } }];
      const { keys } = await checkChanges(etcd, known, changes, { at: known.revision });
      assert.equal(keys[0]?.outcome, outcome);
    }
    const [decision] = await etcd.list({ prefix: decisionsPrefix }).all();
    assert.partialDeepStrictEqual(parseDecision(decision!.bytes), { overridesSchema: true });
  });

  test(`a canary of ${release.commit} is still delivered, and its service counts as unknown`, async () => {
    await using server = await startOn(release.path("applications.tar.gz"));
    await using etcd = connect({ endpoints: server.endpoint, timeoutMs: waitMsMax });
    const approved = (await etcd.get(pool))!.modRevision;
    const question = { kind: "change", revision: approved, changes: [{ key: pool }] } as const;
    const { rows } = await (await Fleet.read(etcd)).judge(question);
    assert.partialDeepStrictEqual(rows, [
      { name: "web1", state: release.commit === "89e309b6" ? "unreadable" : "delivered" },
    ]);
    await using settings = await etcd.settings("prod/", { report: "web2", canary: "prod/first" });
    assert.deepEqual(settings.value, { ...stored, pool: 20 });
  });

  test(`a service starts from its cache of ${release.commit}, without a cluster`, async () => {
    const [unusedPort] = await freePorts(1);
    await using etcd = connect(`127.0.0.1:${unusedPort}`);
    const cache = release.path("settings.cache");
    await using settings = await etcd.settings("prod/", { cache, timeoutMs: 100 });
    assert.deepEqual(settings.value, stored);
  });

  test(`a file that ${release.commit} rendered and checked is only reloaded`, async () => {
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
