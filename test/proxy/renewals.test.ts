// Joined lease renewals, in front of Go's etcd.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import * as proto from "../../src/core/proto/index.ts";
import { ServerProcess } from "../e2e/server-process.ts";
import { firstUnlessLong } from "../tier.ts";
import { untilTrue } from "../until.ts";
import { BareClient } from "./bare-client.ts";
import { follow, renewalsOn, startProxy } from "./proxy-process.ts";

let member: ServerProcess;
before(async () => (member = await ServerProcess.start({ kind: "etcd" })));
after(() => member.dispose());

test("clients that keep one lease alive share renewals, as with Go's proxy", async (t) => {
  // Go's proxy answers a client that joins only at the next renewal, a third of the TTL later.
  // etcdctl gives up after 3 s, so the comparison needs a short TTL and a fast machine.
  for (const kind of firstUnlessLong(1, ["quorate", "etcd"] as const)) {
    const proxy = await startProxy(t, kind, member.endpoint);
    const ttl = kind === "etcd" ? 4 : 8;
    const lease = await new BareClient(t, proxy.address).grant(ttl);
    const args = ["lease", "keep-alive", lease.toString(16)];
    const clients = Array.from({ length: 8 }, () => follow(t, proxy.address, args));
    const answers = (): number[] =>
      clients.map(({ printed }) => printed.split(`TTL(${ttl})`).length - 1);
    const total = (): number => answers().reduce((a, b) => a + b);
    await untilTrue("all have begun", () => answers().every((count) => count > 0));
    const [answered, renewed] = [total(), await renewalsOn(member.endpoint)];
    await untilTrue("they renew again", () => total() >= answered + 8);
    const renewals = (await renewalsOn(member.endpoint)) - renewed;
    t.diagnostic(`${kind}: ${renewals} renewals for ${total() - answered} answers`);
    assert.ok(renewals < total() - answered, `${kind} sent ${renewals} renewals`);
    for (const client of clients) client.stop();
  }
});

test("each answer is true, also after a revocation and a member's restart", async (t) => {
  const proxy = await startProxy(t, "quorate", member.endpoint);
  const [direct, client] = [new BareClient(t, member.endpoint), new BareClient(t, proxy.address)];
  const ID = await direct.grant(600);
  const request = proto.encodeLeaseKeepAliveRequest({ ID });
  const streams = [1, 2, 3].map(() => client.stream("Lease/LeaseKeepAlive"));
  const renew = (): Promise<number[]> =>
    Promise.all(
      streams.map(
        async (one) => proto.decodeLeaseKeepAliveResponse(await one.exchange(request)).TTL,
      ),
    );
  assert.deepEqual(await renew(), [600, 600, 600]);
  await member.kill();
  await member.restart();
  const renewed = await renewalsOn(member.endpoint);
  // The client whose stream would carry the renewal leaves while the others wait for it.
  const leaving = client.stream("Lease/LeaseKeepAlive");
  leaving.call.send(request);
  const renewing = renew();
  await client.get("the proxy has read the requests");
  leaving.call.cancel();
  assert.deepEqual(await renewing, [600, 600, 600]);
  assert.ok((await renewalsOn(member.endpoint)) - renewed < streams.length);
  await new BareClient(t, member.endpoint).ask(
    "Lease/LeaseRevoke",
    proto.encodeLeaseRevokeRequest({ ID }),
  );
  assert.deepEqual(await renew(), [0, 0, 0]);

  const many = client.stream("Lease/LeaseKeepAlive");
  for (let sent = 0; sent < 2500; sent++) many.call.send(request);
  many.call.halfClose();
  await untilTrue("the stream ends", () => many.status !== undefined);
  assert.deepEqual([many.status!.code, many.messages.length], [0, 2500]);
});
