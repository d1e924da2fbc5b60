import assert from "node:assert/strict";
import { test } from "node:test";
import { PowerLoss } from "../../../../sim/judge/violation.ts";
import type { SimMember } from "../../../../sim/member/member.ts";
import { databasePath, snapDirectory } from "../../../../sim/member/settings.ts";
import { QuietCluster } from "../../../../sim/quiet-cluster.ts";
import {
  ConfChangeType,
  encodePutRequest,
  makeConfChange,
  makePutRequest,
} from "../../../core/proto/index.ts";
import { FileBackend } from "../../../io/backend/index.ts";
import { DiskError } from "../../../io/host/index.ts";
import { Healer } from "../../extensions/healing/index.ts";
import { OpenedBackend } from "../files/open-backend.ts";

/** The follower is down, and will need a snapshot. */
function withLaggingFollower(): { cluster: QuietCluster; follower: SimMember } {
  const cluster = new QuietCluster({ seed: 1, catchUpEntries: 2 });
  const { world } = cluster;
  const follower = cluster.followers[0]!;
  world.crash(follower, { power: false, restartMs: 600_000 });
  const put = encodePutRequest(makePutRequest({ key: Uint8Array.of(1) }));
  for (let count = 0; count < 120; count++) {
    cluster.call(cluster.leader!, ({ loop }, done) => loop.propose("upkeep", "put", put, done));
  }
  return { cluster, follower };
}

test("a start finishes an interrupted installation of a snapshot, and closes the replaced file", (t) => {
  const { cluster, follower } = withLaggingFollower();
  const { world } = cluster;
  const install = t.mock.method(OpenedBackend.prototype, "install");
  install.mock.mockImplementationOnce(() => {
    world.crash(follower, { power: false, restartMs: 100 });
    throw new PowerLoss("before the installation");
  });
  world.start(follower);
  cluster.passUntil(() => install.mock.callCount() === 1);

  const open = t.mock.method(FileBackend, "open");
  const close = t.mock.method(FileBackend.prototype, "close");
  cluster.passUntil(() => follower.isUp);
  assert.equal(install.mock.callCount(), 2);
  assert.equal(follower.server!.store.currentRevision, 121);
  assert.equal(open.mock.callCount() - close.mock.callCount(), 1);
});

test("a disk that refuses to finish an installation is not taken for damage", (t) => {
  const { cluster, follower } = withLaggingFollower();
  const { world } = cluster;
  const refusal = new DiskError("rename", databasePath, "ENOSPC");
  const install = t.mock.method(OpenedBackend.prototype, "install");
  install.mock.mockImplementationOnce(() => {
    world.crash(follower, { power: false, restartMs: 100 });
    throw new PowerLoss("before the installation");
  }, 0);
  install.mock.mockImplementationOnce(() => {
    throw refusal;
  }, 1);
  const diagnose = t.mock.method(Healer.prototype, "diagnose");
  world.start(follower);
  // The simulator throws when a member exits without a fault that it has injected.
  assert.throws(() => cluster.passUntil(() => install.mock.callCount() > 2));
  const diagnoses = diagnose.mock.calls.map(({ arguments: [error], result }) => [error, result]);
  assert.deepEqual(diagnoses, [[refusal, undefined]]);
});

test("a power loss that undoes the installation's rename keeps later changes of the members", (t) => {
  const { cluster, follower } = withLaggingFollower();
  const { world } = cluster;
  const removed = cluster.followers[0]!;
  const install = t.mock.method(OpenedBackend.prototype, "install");
  world.start(follower);
  cluster.passUntil(() => follower.isReady);
  const change = makeConfChange({ type: ConfChangeType.ConfChangeRemoveNode, nodeId: removed.id });
  cluster.leader!.server!.loop.request((raft) => raft.proposeConfChange(change));
  cluster.passUntil(() => follower.server!.cluster.isRemoved(removed.id));
  cluster.call(follower, ({ backend }, done) => backend.durable.commit(done));

  world.crash(follower, { power: false, restartMs: 100 });
  const name = install.mock.calls.at(-1)!.arguments[0].toString(16).padStart(16, "0");
  follower.disk.rename(databasePath, `${snapDirectory}/${name}.snap.db`);
  // A new member's first database is empty. Without a storage version, it looks like that of etcd 3.5.
  FileBackend.open({ disk: follower.disk, path: databasePath, onFailure: assert.ifError }).close();
  cluster.passUntil(() => follower.isUp);
  assert.equal(follower.server!.cluster.members().length, 2);
});
