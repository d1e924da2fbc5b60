// RUNTIME runtime-checks.mjs NAME runs one check of the installed package; without a name it lists them.
// runtimes.ts starts the server and names it in the environment.
import assert from "node:assert/strict";
import { once } from "node:events";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "quorate/client";

const { PLAIN, SECURE, SOCKET, CA_FILE } = process.env;

async function withClient(options, use) {
  const etcd = connect(options);
  await use(etcd).finally(() => etcd.close());
}

async function putAndGet(etcd) {
  const values = Array.from({ length: 100 }, (_, at) => `ü${at}`.repeat(at === 0 ? 300_000 : 1));
  await Promise.all(values.map((value, at) => etcd.put(`k/${at}`, value)));
  const texts = await Promise.all(values.map(async (_, at) => (await etcd.get(`k/${at}`)).text));
  assert.deepEqual(texts, values);
}

const checks = {
  "keys and transactions": () =>
    withClient(PLAIN, async (etcd) => {
      await putAndGet(etcd);
      assert.equal((await etcd.put("k/1", "", { ifAbsent: true })).written, false);
    }),
  "watches and views": () =>
    withClient(PLAIN, async (etcd) => {
      const view = await etcd.view("v/");
      const { revision } = await etcd.put("v/a", "1");
      await view.until(() => view.get("v/a")?.modRevision === revision);
    }),
  "leases and locks": () =>
    withClient(PLAIN, async (etcd) => {
      const lock = await etcd.lock("lock", { ttlSeconds: 3 });
      await sleep(4000);
      await assert.rejects(etcd.lock("lock", { timeoutMs: 500 }), /deadline exceeded/);
      assert.equal(lock.lost.aborted, false);
      await Promise.all([once(lock.lost, "abort"), etcd.leases.revoke(lock.lease.id)]);
    }),
  "an endpoint that is down": () => withClient([`${SOCKET}.none`, PLAIN], putAndGet),
  TLS: async () => {
    await withClient({ endpoints: SECURE, tls: { caFile: CA_FILE } }, putAndGet);
    await assert.rejects(
      withClient({ endpoints: SECURE, timeoutMs: 2000 }, (etcd) => etcd.get("a")),
    );
  },
  "unix sockets": () => withClient(SOCKET, putAndGet),
  "`quorate/testing`, one member with a restart": async () => {
    const { startTestEtcd } = await import("quorate/testing");
    const server = await startTestEtcd();
    await withClient(server.endpoint, async (etcd) => {
      await putAndGet(etcd);
      await server.restart();
      assert.equal(await etcd.count({ prefix: "k/" }), 100);
    });
    await server.close();
  },
  "`quorate/testing`, a cluster": async () => {
    const { startTestCluster } = await import("quorate/testing");
    const cluster = await startTestCluster();
    await withClient(cluster.endpoints, putAndGet);
    await cluster.close();
  },
};

const [, , name] = process.argv;
if (name === undefined) console.log(Object.keys(checks).join("\n"));
else await checks[name]().then(() => console.log("passed"));
