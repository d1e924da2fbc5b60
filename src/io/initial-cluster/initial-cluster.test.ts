import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import {
  checkAdvertised,
  clusterIdOf,
  initialMembers,
  memberIdOf,
  parseInitialCluster,
} from "./initial-cluster.ts";
import type { ResolveHost } from "./same-urls.ts";

const sha1 = (bytes: Uint8Array): Uint8Array => createHash("sha1").update(bytes).digest();

test("ids are those Go etcd derives from the same flags", () => {
  const peerUrls = ["http://127.0.0.1:23800"];
  const id = memberIdOf(peerUrls, "etcd-cluster", sha1);
  assert.equal(id, 3319814642761637952n);
  assert.equal(clusterIdOf([id], sha1), 324952591200643719n);
  assert.equal(memberIdOf(["http://10.0.0.8:2379"], "", sha1), 14544069596553697298n);
});

test("a name may have several URLs", () => {
  assert.deepEqual(
    [...parseInitialCluster("a=http://x:2,b=http://y:1,a=http://x:1")],
    [
      ["a", ["http://x:1", "http://x:2"]],
      ["b", ["http://y:1"]],
    ],
  );
});

test("a member that is not in its own cluster is refused in etcd's words", () => {
  const options = { initialCluster: "a=http://x:1", token: "t" };
  assert.equal(initialMembers({ ...options, name: "a" }, sha1).members.length, 1);
  assert.throws(
    () => initialMembers({ ...options, name: "z" }, sha1),
    /couldn't find local name "z" in the initial cluster configuration/,
  );
});

const resolve: ResolveHost = (host) =>
  host.startsWith("gone")
    ? Promise.reject(new Error("no such host"))
    : Promise.resolve(/^[\d.]+$/.test(host) ? host : `10.0.0.${host.replace(/\D/g, "")}`);

test("a founder may be listed by a name and advertise its address; other URLs are refused", async () => {
  const check = (peerUrls: string[], listed: string[]): Promise<void> =>
    checkAdvertised({ name: "a", peerUrls }, listed, resolve);
  await check(["http://m1:1"], ["http://m1:1"]);
  await check(["http://10.0.0.1:1", "http://m2:1"], ["http://10.0.0.2:1", "http://m1:1"]);
  await check(["http://[0:0::1]:1"], ["http://[::1]:1"]);
  await assert.rejects(check(["http://m2:1"], ["http://m1:1"]), {
    message:
      "--initial-cluster has a=http://m1:1 but missing from --initial-advertise-peer-urls=http://m2:1 " +
      '(resolved urls: "http://10.0.0.2:1" != "http://10.0.0.1:1")',
  });
  await assert.rejects(check(["http://gone:1"], ["http://m1:1"]), {
    message:
      "--initial-cluster has a=http://m1:1 but missing from --initial-advertise-peer-urls=http://gone:1 " +
      '(failed to resolve "http://gone:1" (no such host))',
  });
  await assert.rejects(check(["http://m1:1", "http://m2:1"], ["http://m1:1"]), {
    message:
      "--initial-advertise-peer-urls has http://m2:1 " +
      "but missing from --initial-cluster=a=http://m1:1,a=http://m2:1",
  });
});
