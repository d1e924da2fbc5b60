// Renderers and pipelines of the last release and of today share an application, while its cluster is
// upgraded and rolled back beside writers.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { cheapPasswords, connectAs } from "../centre/commands/team.ts";
import { steadyLeader, TestCluster } from "../e2e/test-cluster.ts";
import { lastRelease } from "../released/releases.ts";
import { projectRoot } from "../support/project-root.ts";
import { releasedBuild } from "./released-build.ts";
import { startShop, timeoutFlag } from "./upgrade-shop.ts";
import { Writers } from "./upgrade-writers.ts";

test("renderers of both releases get each change during a rolling upgrade, and back", async (t) => {
  const released = await releasedBuild(lastRelease);
  await using cluster = await TestCluster.start(["quorate", "quorate", "quorate"], {
    process: { program: join(released, "bin/etcd") },
    flags: [cheapPasswords, steadyLeader],
  });
  await using shop = await startShop(cluster.endpoints, released);
  await using etcd = connectAs("root", cluster.endpoints);
  await using writers = new Writers(etcd);
  const health = (name: string): string => `--health 'test -s ${name}.json' --min-healthy 200ms`;
  const renderers = {
    earlier: shop.render(released, "earlier"),
    today: shop.render(projectRoot, "today"),
    first: shop.render(released, "first", health("first")),
    second: shop.render(projectRoot, "second", health("second")),
  };
  const names = Object.keys(renderers);
  const wait = `--wait --machines ${names.length} ${timeoutFlag}`;
  const settings = { pool: 0, password: "secret-0" };
  // The files are read at once, so a wait that ends too early fails the test.
  const checkFiles = (): void => {
    for (const name of names) assert.deepEqual(shop.fileOf(name), settings, name);
  };

  async function releaseWithBoth(): Promise<void> {
    for (const build of [released, projectRoot]) {
      await shop.apply(build, `pool: ${++settings.pool}`, wait);
      checkFiles();
      settings.password = `secret-${settings.pool}`;
      await shop.setSecret(build, settings.password, wait);
      checkFiles();
    }
    for (const build of [released, projectRoot])
      await shop.shows(build, Object.fromEntries(names.map((name) => [name, "delivered"])));
  }

  await releaseWithBoth();
  for (const build of [projectRoot, released]) {
    for (const member of cluster.members) {
      await member.end("SIGTERM");
      // This change arrives while a member is down.
      await shop.apply(projectRoot, `pool: ${++settings.pool}`, wait);
      checkFiles();
      member.program = join(build, "bin/etcd");
      await member.restart();
      await writers.more(100);
      await releaseWithBoth();
    }
  }

  await writers[Symbol.asyncDispose]();
  const stored = await etcd.list({ prefix: "new/" }).all();
  const values = new Map(stored.map(({ key, text }) => [key, text]));
  for (const [key, { value }] of writers.acknowledged) assert.equal(values.get(key), value, key);
  for (const [name, { child, output }] of Object.entries(renderers)) {
    assert.equal(child.exitCode, null, name);
    assert.doesNotMatch(output(), /secret-\d/, name);
  }
  t.diagnostic(`${writers.acknowledged.size} puts acknowledged, ${writers.failed.size} failed`);
});
