// Many clients that do not read their watches, on a proxy with a small limit for all of them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { GrpcChannel, parseEndpoint } from "../../src/io/grpc-client/index.ts";
import { nodeClock } from "../../src/io/host/node/index.ts";
import { Code } from "../../src/core/errors/index.ts";
import { GrpcProxy } from "../../src/server/grpcproxy/grpc-proxy.ts";
import { ProxyMeters } from "../../src/server/grpcproxy/metrics.ts";
import { UnreadEvents } from "../../src/server/grpcproxy/watch/unread-events.ts";
import { backingKind, ServerProcess } from "../e2e/server-process.ts";
import { untilTrue } from "../until.ts";
import { BareClient, under } from "./bare-client.ts";

/** Far more than a window and the transport's buffer take. */
const valueBytes = 3_500_000;
const bytesMax = 1.25 * valueBytes;

test("unread events have one limit, and clients that read get all of theirs", async (t) => {
  const flags = ["--unsafe-no-fsync", "--max-request-bytes=4000000"];
  await using member = await ServerProcess.start({ kind: backingKind, flags });
  const endpoints = [parseEndpoint(member.endpoint)];
  const channel = new GrpcChannel({ endpoints, dialTimeoutMs: 60_000, receiveBytesMax: 1 << 28 });
  let nowMs = 0;
  const unreadEvents = new UnreadEvents({ nowMs: () => nowMs }, bytesMax);
  const proxy = new GrpcProxy({
    channel,
    uncached: channel,
    unreadEvents,
    meters: new ProxyMeters(),
    http: (_request, response) => void response.end(),
    clock: nodeClock,
    advertiseClientUrl: "",
    sendBytesMax: 1 << 20,
    maxConcurrentStreams: 1000,
    keepalive: { minTimeMs: 5000, timeMs: Infinity, timeoutMs: 20_000 },
  });
  const address = `127.0.0.1:${await proxy.listen({ host: "127.0.0.1", port: 0 })}`;
  t.after(() => proxy.close().then(() => channel.close()));
  const [direct, client] = [new BareClient(t, member.endpoint), new BareClient(t, address)];
  const value = "x".repeat(valueBytes);
  const stalled = Array.from({ length: 3 }, () => client.watch());
  for (const [at, watch] of stalled.entries()) {
    await watch.create(under(`${at}/`));
    watch.call.pause();
    await direct.put(`${at}/a`, value);
  }
  await untilTrue("the limit is reached", () => unreadEvents.isExhausted);
  const reader = client.watch();
  await reader.create(under("long/"));
  await reader.create(under("short/"));
  const long = await direct.put("long/a", value);
  await reader.reach(await direct.put("short/a", "v"), 1);
  assert.deepEqual(reader.revisions(), []);
  assert.ok(unreadEvents.bytes < 3.1 * valueBytes, `${unreadEvents.bytes} bytes`);

  nowMs += 5000;
  await reader.reach(long);
  assert.deepEqual(reader.revisions(), [long]);

  for (const watch of stalled) watch.call.resume();
  await untilTrue("each has caught up, or was evicted", () =>
    stalled.every((watch) => watch.status !== undefined || watch.revisions().length === 1),
  );
  const codes = stalled.flatMap(({ status }) => status?.code ?? []);
  assert.deepEqual(codes, [Code.Internal, Code.Internal]);
  await untilTrue("nothing is held", () => unreadEvents.bytes === 0);
});
