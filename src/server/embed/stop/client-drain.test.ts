import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { setImmediate as nextRound } from "node:timers/promises";
import {
  encodeLeaseKeepAliveRequest,
  makeLeaseKeepAliveRequest,
} from "../../../core/proto/index.ts";
import type { GrpcServer, ServerCall } from "../../../io/grpc/index.ts";
import { leadingServer } from "../../member/member.fixture.ts";
import { KeepAliveStream } from "../../rpc/lease/keep-alive.ts";
import { testServices } from "../../rpc/services.fixture.ts";
import type { Listeners } from "../listen/listeners.ts";
import { ClientDrain } from "./client-drain.ts";

test("a stop waits for a lock's call to delete its key, although all clients have left", async () => {
  const host = leadingServer();
  const served = testServices(host);
  const closed = {
    drain: () => Promise.resolve(),
    isTransferring: () => false,
  } as unknown as GrpcServer;
  const drain = new ClientDrain({
    member: host.server,
    served,
    grpc: closed,
    clients: closed as unknown as Listeners,
    account: { progress: 0 },
    thread: { isStarved: false },
  });
  let isDrained = false;
  served.openCalls.scriptBegan();
  const drained = drain.begin("stopping").then(() => (isDrained = true));
  await nextRound();
  assert.equal(isDrained, false);
  served.openCalls.scriptEnded();
  await drained;
});

test("a stop waits for a transfer that is making progress, up to the request timeout", async () => {
  const stopMs = async (protocol: "grpc" | "json", movesMs: number): Promise<number> => {
    const host = leadingServer();
    const { clock } = host;
    const startMs = clock.nowMs();
    const passedMs = (): number => clock.nowMs() - startMs;
    const open = {
      drain: () => new Promise(() => {}),
      isTransferring: () => protocol === "grpc" && passedMs() < movesMs,
    };
    const drain = new ClientDrain({
      member: host.server,
      served: testServices(host),
      grpc: open as unknown as GrpcServer,
      clients: open as unknown as Listeners,
      account: {
        get progress(): number {
          return protocol === "json" ? 1 + Math.min(passedMs(), movesMs) : 0;
        },
      },
      thread: { isStarved: false },
    });
    const state = { isDrained: false };
    void drain.begin("stopping").then(() => (state.isDrained = true));
    for (; !state.isDrained; await nextRound()) clock.advance(250);
    return passedMs();
  };
  const timeoutMs = leadingServer().server.loop.settings.requestTimeoutMs;
  assert.deepEqual([await stopMs("grpc", 0), await stopMs("json", 0)], [1000, 1000]);
  assert.deepEqual([await stopMs("grpc", 3000), await stopMs("json", 2000)], [3000, 4000]);
  assert.deepEqual([await stopMs("grpc", 1e6), await stopMs("json", 1e6)], [timeoutMs, timeoutMs]);
});

test("many clients get GOAWAYs and then lose streams in steps, unless the member is alone or removed", async (t) => {
  const stop = async (connections: number, members: number, isRemoval = false) => {
    const host = leadingServer();
    const { clock, server } = host;
    const known = Array.from({ length: members }, () => server.cluster.members()[0]!);
    t.mock.method(server.cluster, "members", () => known);
    const served = testServices(host);
    const startMs = clock.nowMs();
    const seen = { goaways: [] as number[], streams: [] as number[], streamsEndMs: -1 };
    t.mock.method(served.openCalls, "count", () => connections);
    t.mock.method(served.openCalls, "drainSome", (count: number) => seen.streams.push(count));
    t.mock.method(served.openCalls, "drain", () => (seen.streamsEndMs = clock.nowMs() - startMs));
    const crowd = {
      stats: { openConnections: connections },
      drainSome: (count: number) => {
        assert.deepEqual(seen.streams, []);
        seen.goaways.push(count);
      },
      drain: () => Promise.resolve(),
      isTransferring: () => false,
    };
    const drained = new ClientDrain({
      member: server,
      served,
      grpc: crowd as unknown as GrpcServer,
      clients: crowd as unknown as Listeners,
      account: { progress: 0 },
      thread: { isStarved: false },
    }).begin("stopping", { isFinal: isRemoval });
    clock.advance(7000);
    await drained;
    return seen;
  };
  const steps = (length: number, size: number): number[] => Array.from({ length }, () => size);
  const atOnce = { goaways: [], streams: [], streamsEndMs: 0 };
  assert.deepEqual(await stop(500, 3), atOnce);
  assert.deepEqual(await stop(550, 3), {
    goaways: steps(11, 50),
    streams: steps(11, 50),
    streamsEndMs: 1650,
  });
  assert.deepEqual(await stop(30_000, 3), {
    goaways: steps(60, 500),
    streams: steps(20, 1500),
    streamsEndMs: 7000,
  });
  assert.deepEqual(await stop(30_000, 3, true), atOnce);
  assert.deepEqual(await stop(30_000, 1), atOnce);
});

/** Returns when the client got what, from the start of the stop. */
async function stopWithLease(
  t: TestContext,
  { isStarved = true, members = 3, hasLeader = true, ttl = 9, renewsAtMs = [3000] },
): Promise<string[]> {
  const host = leadingServer();
  const { clock, server } = host;
  const known = Array.from({ length: members }, () => server.cluster.members()[0]!);
  t.mock.method(server.cluster, "members", () => known);
  if (!hasLeader) t.mock.getter(server.loop, "lead", () => 0n);
  server.leases.renew = (_id, done) => done(ttl);
  const served = testServices(host);
  const startMs = clock.nowMs();
  const seen: string[] = [];
  const note = (what: string): boolean => seen.push(`${what} ${clock.nowMs() - startMs}`) > 0;
  const call = {
    ended: false,
    send: () => note("response"),
    end: () => (call.ended = note("end")),
    resume() {},
  };
  const sink = new KeepAliveStream({ member: server }, call as unknown as ServerCall, () => {});
  const handler = served.openCalls.track({ kind: "stream", open: () => sink });
  assert.ok(handler.kind !== "unary");
  handler.open(call as unknown as ServerCall);
  const renew = (): void =>
    sink.message(encodeLeaseKeepAliveRequest(makeLeaseKeepAliveRequest({ ID: 1n })));
  renew();
  for (const ms of renewsAtMs) clock.after(ms, renew);
  const open = {
    stats: { openConnections: 1 },
    drain: () => new Promise(() => {}),
    isTransferring: () => false,
  };
  const drained = new ClientDrain({
    member: server,
    served,
    grpc: open as unknown as GrpcServer,
    clients: open as unknown as Listeners,
    account: { progress: 0 },
    thread: { isStarved },
  }).begin("stopping");
  void drained.then(() => note("drained"));
  for (; !seen.at(-1)!.startsWith("drained"); await nextRound()) clock.advance(50);
  return seen.slice(1);
}

test("a starved member ends a keep-alive stream after its next renewal, if that is near", async (t) => {
  assert.deepEqual(await stopWithLease(t, { renewsAtMs: [3100, 3110] }), [
    "response 3100",
    "response 3110",
    "end 3150",
    "drained 3250",
  ]);
  assert.deepEqual(await stopWithLease(t, { renewsAtMs: [4600] }), [
    "response 4600",
    "end 4650",
    "drained 4750",
  ]);
  assert.deepEqual(await stopWithLease(t, { renewsAtMs: [] }), ["end 6000", "drained 6000"]);
  for (const atOnce of [
    { isStarved: false },
    { members: 1 },
    { hasLeader: false },
    { ttl: 60 },
    { ttl: 0 },
  ])
    assert.deepEqual(await stopWithLease(t, atOnce), ["end 50", "drained 1000"]);
});
