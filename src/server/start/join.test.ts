import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { encodeUtf8 } from "../../base/index.ts";
import { silentLog } from "../../io/host/index.ts";
import type { AskPeer } from "../../io/rafthttp/index.ts";
import type { JoinedCluster } from "../member/index.ts";
import { joinCluster } from "./join.ts";

/** Fakes a cluster with member `a` (ID 10), to which `b` (ID 11) was added by its IP address. */
const ask: AskPeer = ({ url }, done) => {
  const members =
    `[{"id":10,"peerURLs":["http://m1:1"],"name":"a","clientURLs":["http://m1:2"]},` +
    `{"id":11,"peerURLs":["http://10.0.0.2:1"]}]`;
  const version = `{"etcdserver":"3.7.5","etcdcluster":"3.7.0"}`;
  const bodyText = url.endsWith("/members")
    ? members
    : url.endsWith("/version")
      ? version
      : "false";
  done({ status: 200, header: () => "cafe", body: encodeUtf8(bodyText) });
  return () => {};
};

const join = (initialCluster: string): Promise<JoinedCluster> =>
  joinCluster({
    ask,
    resolve: (host) => Promise.resolve(`10.0.0.${host.replace(/^10\.0\.0\.|\D/g, "")}`),
    log: silentLog,
    sha1: (bytes) => createHash("sha1").update(bytes).digest(),
    name: "b",
    initialCluster,
    token: "t",
    serverVersion: "3.7.5",
    maxLearners: 1,
    requestTimeoutMs: 1,
  });

test("a member added by its address joins by a name for that address, and gets its id", async () => {
  const joined = await join("a=http://m1:1,b=http://m2:1");
  assert.equal(joined.local.id, 11n);
  assert.equal(joined.clusterId, 0xcafen);
});

test("a wrong list of members is refused with the actual ones, as etcd prints them", async () => {
  const cluster =
    "{ClusterID:cafe Members:[" +
    "&{ID:a RaftAttributes:{PeerURLs:[http://m1:1] IsLearner:false} " +
    "Attributes:{Name:a ClientURLs:[http://m1:2]}} " +
    "&{ID:b RaftAttributes:{PeerURLs:[http://10.0.0.2:1] IsLearner:false} " +
    "Attributes:{Name: ClientURLs:[]}}] RemovedMemberIDs:[]}";
  await assert.rejects(join("a=http://m1:1,b=http://m2:1,c=http://m3:1"), {
    message: `error validating peerURLs ${cluster}: member count is unequal`,
  });
  await assert.rejects(join("b=http://m2:1,a=http://m3:1"), {
    message:
      `error validating peerURLs ${cluster}: PeerURLs: no match found for existing member ` +
      `(a, [http://m1:1]), last resolver error (resolved urls: "http://10.0.0.1:1" != "http://10.0.0.3:1")`,
  });
});
