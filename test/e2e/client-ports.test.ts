// When a member that returns to its cluster opens its client ports, and how many calls they take.
import assert from "node:assert/strict";
import { once } from "node:events";
import { statSync, watch } from "node:fs";
import { createServer } from "node:net";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { etcdctl } from "./command.ts";
import { bothKinds, ServerProcess } from "./server-process.ts";
import { TestCluster } from "./test-cluster.ts";

test("a returning member", async (t) => {
  await using cluster = await TestCluster.start(["quorate", "etcd"]);
  const member = cluster.members[0]!;
  // A unix socket shows each opening and closing as an event of its folder.
  const folder = dirname(member.dataDirectory);
  const path = join(folder, "client.sock");
  const urls = `--listen-client-urls=http://${member.endpoint},unix://${path}`;

  for (const flags of [[], [`--initial-cluster=${member.name}=${member.peerUrl}`]]) {
    await t.test(
      `opens its ports once and late, if it names ${flags.length > 0 ? "only itself" : "all"}`,
      async () => {
        await member.end("SIGTERM");
        let events = 0;
        const watcher = watch(
          folder,
          (kind, name) => (events += kind === "rename" && name === "client.sock" ? 1 : 0),
        );
        await member.restart(urls, ...flags).finally(() => watcher.close());
        assert.ok(events <= 1, `${events} openings and closings`);
        const line = member.log
          .split("\n")
          .findLast((each) => each.includes("starting etcd server"))!;
        // The kernel's clock for files may be a tick behind.
        assert.ok(
          statSync(path).ctimeMs + 10 >= Date.parse((JSON.parse(line) as { ts: string }).ts),
        );
      },
    );
  }

  await t.test("exits if its port is in use", async () => {
    await member.end("SIGTERM");
    await using other = createServer((socket) => socket.destroy()).listen(
      Number(member.endpoint.split(":")[1]),
      "127.0.0.1",
    );
    await once(other, "listening");
    await assert.rejects(member.restart(), /ended with 1;.*bind: address already in use/s);
  });
});

test("--max-concurrent-streams=0 means the default", async () => {
  for (const kind of bothKinds) {
    await using member = await ServerProcess.start({ kind, flags: ["--max-concurrent-streams=0"] });
    const put = await etcdctl(member.endpoint, ["put", "k", "v"]);
    assert.equal(put.stdout, "OK\n", `${kind}: ${put.stderr}`);
  }
});
