import assert from "node:assert/strict";
import { test } from "node:test";
import type { MethodHandler, ServerCall } from "../../io/grpc/index.ts";
import { leadingServer } from "../member/member.fixture.ts";
import { OpenCalls } from "./open-calls.ts";

test("each drain step picks new streams, even if those of the previous step are still open", () => {
  const { clock } = leadingServer();
  const openCalls = new OpenCalls(clock);
  const handler = openCalls.track({ kind: "stream", open: () => ({}) } as unknown as MethodHandler);
  assert.ok(handler.kind !== "unary");
  const calls = ["/a", "/b", "/etcdserverpb.Maintenance/Snapshot", "/c", "/d", "/e"].map(
    (path) => ({
      path,
      ended: false,
      fail(): void {
        this.ended = true;
      },
    }),
  );
  for (const call of calls) handler.open(call as unknown as ServerCall);
  calls[0]!.ended = true;
  assert.equal(openCalls.count(), 5);
  openCalls.drainSome(2);
  openCalls.drainSome(2);
  clock.advance(100);
  assert.deepEqual(
    calls.filter(({ ended }) => !ended).map(({ path }) => path),
    ["/etcdserverpb.Maintenance/Snapshot", "/e"],
  );
});
