import assert from "node:assert/strict";
import { test } from "node:test";
import { connect } from "./index.ts";

test("mistakes in plain JavaScript are named before anything is sent", async () => {
  assert.throws(() => connect(undefined as never), /needs endpoints/);
  assert.throws(() => connect({ hosts: "a:1" } as never), /needs endpoints/);
  await using etcd = connect(`unix://${import.meta.dirname}/no-server`);
  await assert.rejects(etcd.put("a", 1 as never), /strings or Uint8Arrays, not number/);
  await assert.rejects(etcd.get(undefined as never), /not undefined/);
  await assert.rejects(etcd.delete({ prefix: undefined } as never), /not undefined/);
  await assert.rejects(etcd.delete({ prefx: "a" } as never), /a range is/);
  await assert.rejects(etcd.lease(10 as never), /ttlSeconds: 10/);
});
