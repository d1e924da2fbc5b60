import assert from "node:assert/strict";
import { test } from "node:test";
import { PowerLoss } from "../../../sim/judge/violation.ts";
import { QuietCluster } from "../../../sim/quiet-cluster.ts";
import { encodePutRequest, makePutRequest } from "../../core/proto/index.ts";
import { FileBackend } from "../../io/backend/index.ts";
import { OpenedBackend } from "./open-backend.ts";

test("a start finishes an interrupted installation of a snapshot, and closes the replaced file", (t) => {
  const cluster = new QuietCluster({ seed: 1, catchUpEntries: 2 });
  const { world } = cluster;
  const follower = cluster.followers[0]!;
  world.crash(follower, { power: false, restartMs: 600_000 });
  const put = encodePutRequest(makePutRequest({ key: Uint8Array.of(1) }));
  for (let count = 0; count < 120; count++) {
    cluster.call(cluster.leader!, ({ loop }, done) => loop.propose("upkeep", "put", put, done));
  }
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
