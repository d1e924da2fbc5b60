import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { diskHost } from "../../../../sim/disk/disk-host.ts";
import { silentLog } from "../../../io/host/index.ts";
import { openLog, type OpenLogOptions } from "./open-log.ts";

test("a member with an empty log bootstraps again, but only with the same cluster configuration", () => {
  const host = diskHost();
  const foundersWith = (options: Partial<OpenLogOptions>, term = 0): number => {
    const { wal, peers } = openLog({
      disk: host.disk,
      clock: host.clock,
      log: silentLog,
      sha1: (bytes) => createHash("sha1").update(bytes).digest(),
      walDirectory: "/wal",
      walSizes: { segmentBytes: 4096 },
      name: "a",
      initialCluster: "a=http://a:2380,b=http://b:2380",
      initialClusterState: "new",
      token: "first",
      unsafeNoFsync: false,
      ...options,
    });
    wal.save({ term, vote: 0n, commit: 0 }, [], assert.ifError);
    wal.close(assert.ifError);
    host.settle();
    return peers.length;
  };
  assert.equal(foundersWith({}), 2);
  assert.equal(foundersWith({ token: "second" }), 0);
  assert.equal(foundersWith({ initialCluster: "a=http://a:2380" }), 0);
  assert.equal(foundersWith({ initialClusterState: "existing" }), 0);
  assert.equal(foundersWith({}, 1), 2);
  assert.equal(foundersWith({}), 0, "the log has a term now");
});
