// Checks that the client's methods add no retries to the wire's: a write that may have been applied
// is sent once.
import assert from "node:assert/strict";
import { test } from "node:test";
import { connect, type Etcd, isOutcomeUnknown, op } from "./index.ts";
import { methods } from "./wire/index.ts";
import { failures, ScriptedMembers } from "./wire/retry.fixture.ts";

type Write = (etcd: Etcd) => Promise<unknown>;

const writes: Readonly<Record<string, readonly [keyof typeof methods, Write]>> = {
  put: ["put", (etcd) => etcd.put("a", "1")],
  "a put with a guard": ["txn", (etcd) => etcd.put("a", "1", { ifAbsent: true })],
  delete: ["deleteRange", (etcd) => etcd.delete("a")],
  "a delete with a guard": ["txn", (etcd) => etcd.delete("a", { ifUnchanged: 2 })],
  txn: ["txn", (etcd) => etcd.txn().then(op.put("a", "1")).commit()],
  update: ["txn", (etcd) => etcd.update("a", () => "1")],
  transact: ["txn", (etcd) => etcd.transact((tx) => tx.put("a", "1"))],
  "a lease with a chosen id": ["leaseGrant", (etcd) => etcd.lease({ ttlSeconds: 9, id: 7n })],
  "leases.revoke": ["leaseRevoke", (etcd) => etcd.leases.revoke(7n)],
  disarm: ["alarm", (etcd) => etcd.maintenance.disarm({ memberId: 1n, alarm: "NOSPACE" })],
  moveLeader: ["moveLeader", (etcd) => etcd.maintenance.moveLeader(1n)],
  compact: ["compact", (etcd) => etcd.compact(2)],
  "cluster.add": ["memberAdd", (etcd) => etcd.cluster.add(["http://c:2"])],
  "auth.addUser": ["userAdd", (etcd) => etcd.auth.addUser("u", "x")],
};

const ambiguous = failures.filter(
  ({ meaning }) => meaning === "interrupted" || meaning === "failed",
);

for (const [name, [method, write]] of Object.entries(writes)) {
  test(`${name} is sent once, and says so if it may have been applied`, async () => {
    for (const failure of ambiguous) {
      const members = new ScriptedMembers(methods[method].path, failure.status);
      await using etcd = connect({ endpoints: ["a:1", "b:1"], host: members.host });
      const error = await members.errorOf(write(etcd));
      const outcome = [members.attempts.length, isOutcomeUnknown(error)];
      assert.deepEqual(outcome, [1, true], `after ${failure.name}: ${String(error)}`);
    }
  });
}
