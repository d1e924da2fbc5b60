// Writes that are proposed together, and not yet applied.
import assert from "node:assert/strict";
import { test } from "node:test";
import { encodeUtf8 } from "../../../base/index.ts";
import * as proto from "../../../core/proto/index.ts";
import { leadingServer } from "../../member/member.fixture.ts";
import { PrefixQuotas } from "./prefix-quotas.ts";

const putOf = (key: string, bytes: number): proto.PutRequest =>
  proto.makePutRequest({ key: encodeUtf8(key), value: new Uint8Array(bytes) });
const put = (key: string, bytes = 0): proto.RequestOp => ({
  request: { case: "requestPut", value: putOf(key, bytes) },
});
const remove = (key: string): proto.RequestOp => ({
  request: {
    case: "requestDeleteRange",
    value: proto.makeDeleteRangeRequest({ key: encodeUtf8(key) }),
  },
});
const txn = (...success: proto.RequestOp[]): proto.TxnRequest => proto.makeTxnRequest({ success });

/** The prefix holds two keys of 500 bytes. */
function quotasOf(keysMax: number, bytesMax: number): PrefixQuotas {
  const { server, clock } = leadingServer();
  const tx = server.store.write();
  for (const key of ["/a", "/b"]) tx.put(encodeUtf8(key), new Uint8Array(498), 0n);
  const { revision, events } = tx.end();
  server.hub.publish(revision, events);
  const quotas = new PrefixQuotas(server);
  quotas.set([{ prefix: "/", keysMax, bytesMax }]);
  clock.settle();
  return quotas;
}

test("only one of the transactions that free a key may use its space", () => {
  const quotas = quotasOf(2, 1000);
  const release = quotas.reserve(txn(remove("/a"), put("/c")))!;
  assert.throws(() => quotas.reserve(txn(remove("/a"), put("/d"))), /2 keys/);
  quotas.reserve(txn(remove("/a")))?.();
  assert.throws(() => quotas.reserve(txn(remove("/a"), put("/d"))), /2 keys/);
  quotas.reserve(txn(remove("/b"), put("/d")));
  release();
  quotas.reserve(txn(remove("/a"), put("/e")));
});

test("only one of the transactions that shrink a value may use its space", () => {
  const quotas = quotasOf(Infinity, 1000);
  quotas.reserve(txn(put("/a"), put("/c", 400)));
  assert.throws(() => quotas.reserve(txn(put("/a"), put("/d", 400))), /1.0 kB/);
});

test("writes of one key reserve the largest of them, until the last has completed", () => {
  const quotas = quotasOf(3, 2000);
  const releases = [900, 600, 600].map((bytes) => quotas.reserve(putOf("/c", bytes))!);
  assert.throws(() => quotas.reserve(putOf("/c", 1100)), /2.0 kB/);
  assert.throws(() => quotas.reserve(putOf("/a", 798)), /2.0 kB/);
  releases.shift()!();
  quotas.reserve(putOf("/a", 798))!();
  for (const release of releases) {
    assert.throws(() => quotas.reserve(putOf("/d", 1)), /3 keys/);
    release();
  }
  quotas.reserve(putOf("/d", 998));
});
