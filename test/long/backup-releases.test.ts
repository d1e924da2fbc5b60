// Losses and copies in a backup storage that both this release and 0.7 use. Release 0.7 records no owners.
import assert from "node:assert/strict";
import { cpSync, rmSync } from "node:fs";
import { test } from "node:test";
import { clientOf, metricAt, quick, Site } from "../backup/site.ts";
import { run } from "../e2e/command.ts";
import { executable, ServerProcess } from "../e2e/server-process.ts";
import { steadyLeader, TestCluster } from "../e2e/test-cluster.ts";
import { releases } from "../released/releases.ts";
import { untilTrue } from "../until.ts";
import { releasedBuild } from "./released-build.ts";

const released = await releasedBuild(releases["0.7.0"]);
const programs = { "0.7": `${released}/bin/etcd`, "this release": executable("quorate") };
const pairs = [
  ["0.7", "this release"],
  ["this release", "0.7"],
] as const;

async function putAndUpload(server: ServerProcess): Promise<void> {
  await using etcd = clientOf(server);
  const { revision } = await etcd.put("key", `${performance.now()}`);
  await untilTrue(
    "the write is uploaded",
    async () => (await metricAt(server.endpoint, "revision")) === revision,
  );
}

async function expectLosses(server: ServerProcess, count: number): Promise<void> {
  await putAndUpload(server);
  await untilTrue(
    `${count} losses`,
    async () => (await metricAt(server.endpoint, "data_loss")) === count,
  );
}

async function restartAs(server: ServerProcess, release: keyof typeof programs): Promise<void> {
  await server.end("SIGTERM");
  server.program = programs[release];
  await server.restart();
}

for (const [first, second] of pairs) {
  test(`in a mixed cluster, a loss that ${first} has found lasts until ${second} acknowledges it`, async () => {
    await using site = new Site();
    const flags = [steadyLeader, `--quorate-backup-dir=${site.folder}`];
    await using cluster = await TestCluster.start(["quorate", "quorate"], { flags });
    const { members } = cluster;
    for (let count = 0; count < 3; count++) await putAndUpload(await cluster.leader());
    const { timeline } = (await site.list())[0]!;
    for (const member of members) {
      await member.end("SIGKILL");
      rmSync(member.dataDirectory, { recursive: true });
      member.program = programs[first];
    }
    await Promise.all(members.map((member) => member.restart()));
    await expectLosses(await cluster.leader(), 1);
    await restartAs(members[1]!, second);
    const expectUnderEachLeader = async (count: number): Promise<void> => {
      for (const member of [...members, ...members])
        await cluster.moveLeader(member).then(() => expectLosses(member, count));
      assert.deepEqual(
        (await site.list()).map(({ dataLoss }) => dataLoss),
        [count > 0, false],
      );
    };
    await expectUnderEachLeader(1);
    const command = programs[second].replace(/etcd$/, "quorate");
    const { code, stderr } = await run(command, [
      "backup",
      "acknowledge",
      timeline,
      `--dir=${site.folder}`,
    ]);
    assert.equal(code, 0, stderr);
    await expectUnderEachLeader(0);
  });

  test(`an outdated copy that runs ${first} raises no alarm in its original, before and after a rollback`, async () => {
    await using site = new Site();
    const flags = [...quick, `--quorate-backup-dir=${site.folder}`];
    await using server = await ServerProcess.start({
      kind: "quorate",
      flags,
      program: programs[second],
    });
    await putAndUpload(server).then(() => server.end("SIGTERM"));
    const image = `${site.home}/image`;
    cpSync(server.dataDirectory, image, { recursive: true });
    await server.restart();
    for (let count = 0; count < 3; count++) await putAndUpload(server);
    const { timeline } = (await site.list())[0]!;
    const manifests = (): number =>
      site.objects("manifest-*").filter((path) => path.includes(timeline)).length;
    const before = manifests();
    await using copy = await ServerProcess.start({
      kind: "quorate",
      flags,
      program: programs[first],
      prepare: async ({ dataDirectory }) => cpSync(image, dataDirectory, { recursive: true }),
    });
    await expectLosses(copy, 1);
    // The original records the copy in a new manifest within two minutes.
    const untilMs = Date.now() + 240_000;
    while (manifests() === before && Date.now() < untilMs) await putAndUpload(server);
    for (const release of [first, second, first]) {
      await server.end("SIGTERM").then(() => putAndUpload(copy));
      server.program = programs[release];
      await server.restart().then(() => expectLosses(server, 0));
    }
    assert.doesNotMatch(server.log, /has lost data/);
    await restartAs(copy, second).then(() => expectLosses(copy, 1));
  });
}
