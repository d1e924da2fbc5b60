import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextRound } from "node:timers/promises";
import type { GrpcServer } from "../../../io/grpc/index.ts";
import { leadingServer } from "../../member/member.fixture.ts";
import { testServices } from "../../rpc/services.fixture.ts";
import type { Listeners } from "../listen/listeners.ts";
import { ClientDrain } from "./client-drain.ts";

test("a stop waits for a lock's call to delete its key, although all clients have left", async () => {
  const host = leadingServer();
  const served = testServices(host);
  const closed = { drain: () => Promise.resolve() } as unknown as GrpcServer;
  const drain = new ClientDrain({
    member: host.server,
    served,
    grpc: closed,
    clients: closed as unknown as Listeners,
  });
  let isDrained = false;
  served.openCalls.scriptBegan();
  const drained = drain.begin("stopping").then(() => (isDrained = true));
  await nextRound();
  assert.equal(isDrained, false);
  served.openCalls.scriptEnded();
  await drained;
});
