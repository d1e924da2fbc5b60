import assert from "node:assert/strict";
import { test } from "node:test";
import { Code, codeName, errorByMessage, errors, EtcdError, statusText } from "./index.ts";

const all = Object.values(errors).map((make) => make());

test("an error of the catalogue is one frozen object with a code and a text", () => {
  assert.equal(errors.compacted(), errors.compacted());
  assert.ok(errors.compacted() instanceof EtcdError);
  assert.ok(Object.isFrozen(errors.compacted()));
  assert.equal(errors.compacted().code, Code.OutOfRange);
  assert.equal(
    errors.compacted().message,
    "etcdserver: mvcc: required revision has been compacted",
  );
});

test("no text occurs twice in the catalogue", () => {
  assert.equal(new Set(all.map(({ message }) => message)).size, all.length);
});

test("two errors lose their code on the way to the client, as etcd's do", () => {
  assert.equal(errors.memberNotEnoughStarted().code, Code.Unknown);
  assert.equal(errors.requestTooManyRequests().code, Code.Unknown);
});

test("a status prints as Go prints it", () => {
  assert.equal(
    statusText(errors.permissionDenied()),
    "rpc error: code = PermissionDenied desc = etcdserver: permission denied",
  );
  assert.equal(codeName(99), "Code(99)");
});

test("clients know an error by its text, except those that etcd's table leaves out", () => {
  assert.equal(errorByMessage("etcdserver: no leader"), errors.noLeader());
  assert.equal(errorByMessage(errors.watchCanceled().message), undefined);
  assert.equal(errorByMessage("not a primary lessor"), undefined);
});
