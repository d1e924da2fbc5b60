import assert from "node:assert/strict";
import { test } from "node:test";
import { cgroupLimitBytes } from "./memory-limit.ts";

const limitOf = (cgroup: string, files: Record<string, string>): number =>
  cgroupLimitBytes((path) =>
    path === "/proc/self/cgroup" ? cgroup : (files[path.replace("/sys/fs/cgroup/", "")] ?? ""),
  );

test("the lowest limit of the cgroup and its ancestors counts", () => {
  const service = "0::/db.slice/etcd.service\n";
  const own = { "db.slice/etcd.service/memory.max": "max\n", "other.slice/memory.max": "1\n" };
  assert.equal(limitOf(service, own), Infinity);
  assert.equal(limitOf(service, { ...own, "db.slice/memory.max": "500\n" }), 500);
  assert.equal(limitOf("0::/\n", { "memory.max": "500\n", "memory.high": "400\n" }), 400);
  assert.equal(
    limitOf("5:cpu:/\n4:memory:/a/b\n", { "memory/a/memory.limit_in_bytes": "300\n" }),
    300,
  );
  assert.equal(limitOf("", {}), Infinity);
});
