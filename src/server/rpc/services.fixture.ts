// A member's services for unit tests. After each test, it checks that the calls have released all
// their resources.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { afterEach } from "node:test";
import { ByteAccount } from "../../io/byte-account/index.ts";
import { type MethodHandler, type ServerCall, abandonedStatus } from "../../io/grpc/index.ts";
import type { TestServer } from "../member/member.fixture.ts";
import { type ServiceOptions, type Services, services } from "./index.ts";

const checks: (() => void)[] = [];
afterEach(() => {
  for (const check of checks.splice(0)) check();
});

export function testServices(
  { server, clock }: TestServer,
  options: Partial<ServiceOptions> = {},
): Services {
  const calls = new Set<ServerCall>();
  const noted = (call: ServerCall): ServerCall => {
    calls.add(call);
    return call;
  };
  const wrap = (_path: string, handler: MethodHandler): MethodHandler =>
    handler.kind === "unary"
      ? { ...handler, handle: (call, bytes) => handler.handle(noted(call), bytes) }
      : { ...handler, open: (call) => handler.open(noted(call)) };
  const { account = new ByteAccount({ clock }) } = options;
  const sha256: ServiceOptions["sha256"] = () => createHash("sha256");
  const all = services(server, {
    maxTxnOps: 128,
    maxRequestBytes: 4096,
    sha256,
    ...options,
    account,
    wrap,
  });
  checks.push(() => {
    for (const call of Array.from(calls)) if (!call.ended) call.fail(abandonedStatus("reset"));
    // A lock's clean-up begins when its last write has timed out.
    clock.advance(2 * server.loop.settings.requestTimeoutMs + 1000);
    const { writes, abandonedWrites, hashes, waiting } = all.scheduler;
    const held = Object.entries({
      writes: writes.used + abandonedWrites.used,
      logins: all.logins.used + all.logins.waiting,
      hashes: hashes.used,
      waiting: waiting + account.waitingCalls,
      bytes: account.bytes,
      pins: server.store.pins.count,
    });
    assert.deepEqual(
      held.filter(([, count]) => count !== 0),
      [],
      "all is given back",
    );
  });
  return all;
}
