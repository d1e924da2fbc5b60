// A restore and a member that disagree about --wal-dir.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { globSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { bothKinds, ServerProcess } from "../e2e/server-process.ts";
import { peer } from "../peers/peers.ts";
import { projectRoot } from "../project-root.ts";
import { waitMsMax } from "../wait-limit.ts";
import { clientOf, quick, Site } from "./site.ts";

const contentOf = (...folders: string[]): string[] =>
  globSync(folders.map((folder) => `${folder}/**`)).map((path) =>
    statSync(path).isFile() ? createHash("sha1").update(readFileSync(path)).digest("hex") : path,
  );

function run(program: string, ...argv: string[]): { status: number | null; stderr: string } {
  return spawnSync(program, argv, { encoding: "utf8", timeout: waitMsMax });
}

for (const kind of bothKinds)
  test(`a database that etcdutl of ${kind} has restored starts only on its own log`, async () => {
    await using site = new Site();
    const [wal, snapshot] = [join(site.home, "wal"), join(site.home, "snapshot.db")];
    const flags = [...quick, `--wal-dir=${wal}`];
    await using server = await ServerProcess.start({ kind: "quorate", flags });
    const { dataDirectory, peerUrl, endpoint } = server;
    let name: string;
    {
      await using etcd = clientOf(server);
      await etcd.put("mode", "good");
      const saved = run(peer("etcdctl"), `--endpoints=${endpoint}`, "snapshot", "save", snapshot);
      assert.equal(saved.status, 0, saved.stderr);
      await etcd.put("mode", "bad");
      name = (await etcd.cluster.members())[0]!.name;
    }
    await server.end("SIGTERM");
    const member = [
      `--name=${name}`,
      `--data-dir=${dataDirectory}`,
      `--initial-cluster=${name}=${peerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
    ];
    const restore = (...more: string[]): void => {
      rmSync(dataDirectory, { recursive: true });
      const etcdutl = kind === "etcd" ? peer("etcdutl") : join(projectRoot, "bin/etcdutl");
      const restored = run(etcdutl, "snapshot", "restore", snapshot, ...member, ...more);
      assert.equal(restored.status, 0, restored.stderr);
    };
    const refuses = (message: RegExp, ...more: string[]): void => {
      const before = contentOf(dataDirectory, wal);
      const urls = [
        `--listen-peer-urls=${peerUrl}`,
        `--listen-client-urls=http://${endpoint}`,
        `--advertise-client-urls=http://${endpoint}`,
      ];
      const started = run(join(projectRoot, "bin/etcd"), ...member, ...flags, ...urls, ...more);
      assert.match(started.stderr, message);
      assert.equal(started.status, 1);
      assert.deepEqual(contentOf(dataDirectory, wal), before);
    };

    restore();
    refuses(/does not belong to the log .* from before the restore/);
    restore("--initial-cluster-token=another");
    refuses(/does not belong to the log .* is of member .* Its own log is in/);
    rmSync(wal, { recursive: true });
    refuses(/was restored, but there is no log/, "--quorate-autopilot");

    renameSync(join(dataDirectory, "member/wal"), wal);
    await server.restart();
    await using etcd = clientOf(server);
    assert.equal((await etcd.get("mode"))?.text, "good");
  });
