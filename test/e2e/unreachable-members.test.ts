// A member with an unreachable or mistyped URL is listed as unstarted, and the cluster keeps working, as
// in etcd.
import assert from "node:assert/strict";
import { test } from "node:test";
import { etcdctl } from "./command.ts";
import { freePorts, type Kind, ServerProcess } from "./server-process.ts";
import { parseExact, TestCluster } from "./test-cluster.ts";

/** Go's URL parser accepts these, though stricter ones do not. */
const urls = [
  "http://10.0.0.256:2380",
  "http://127.0.0.1:72380",
  "http://127.0.0.1:123456",
  "http://etcd.4:2380",
  "http://[fe80::1%25eth0]:2380",
  "http://user@127.0.0.1:1",
  "http://127.0.0.1:1?x=1",
  "HTTP://127.0.0.1:1",
  "http://müller:1",
  "unix:///nowhere",
];

interface Changed {
  member: { ID: bigint; peerURLs: string[] };
}

/** Adds, updates and removes a learner with each URL. Returns the URLs that etcdctl printed. */
async function addAll(kind: Kind, cluster: TestCluster): Promise<string[][]> {
  const listed: string[][] = [];
  for (const url of urls) {
    const flags = ["--learner", `--peer-urls=${url}`, "-w", "json"];
    const added = parseExact(await cluster.ctl("member", "add", "odd", ...flags)) as Changed;
    listed.push(added.member.peerURLs);
    const id = BigInt(added.member.ID);
    const hex = id.toString(16);
    await cluster.ctl("member", "update", hex, `--peer-urls=${urls[0]},${url}`);
    const known = (await cluster.list()).find((member) => member.id === id);
    listed.push(known!.peerUrls);
    await cluster.ctl("put", "after", url);
    if (url !== urls.at(-1)) await cluster.ctl("member", "remove", hex);
  }
  for (const member of cluster.members) {
    await member.end("SIGTERM");
    await member.restart();
  }
  assert.match(await cluster.ctl("get", "after"), /unix/, kind);
  return listed;
}

test("a member with an unreachable URL crashes nobody, now or at the next start", async () => {
  const listed: string[][][] = [];
  for (const kind of ["etcd", "quorate"] as const) {
    await using cluster = await TestCluster.start([kind], {
      flags: ["--strict-reconfig-check=false"],
    });
    listed.push(await addAll(kind, cluster));
  }
  assert.deepEqual(listed[1], listed[0]);
});

test("an initial member with an unreachable URL does not keep the cluster from forming", async () => {
  const ports = await freePorts(4);
  const addresses = [0, 1].map((at) => ({
    name: `m${at}`,
    ports: [ports[2 * at]!, ports[2 * at + 1]!] as const,
  }));
  const initialCluster = [
    ...addresses.map(({ name, ports: [, peer] }) => `${name}=http://127.0.0.1:${peer}`),
    "m2=http://etcd.4:2380",
  ].join(",");
  const members = await Promise.all(
    addresses.map((address) =>
      ServerProcess.start({ kind: "quorate", address: { ...address, initialCluster } }),
    ),
  );
  try {
    const done = await etcdctl(members[0]!.endpoint, ["put", "a", "b"]);
    assert.equal(done.stdout, "OK\n", done.stderr);
  } finally {
    for (const member of members) await member.dispose();
  }
});
