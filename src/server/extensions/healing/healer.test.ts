import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { every, type Synced } from "../../../io/host/index.ts";
import { nodeHost } from "../../../io/host/node/index.ts";
import { Healer } from "./healer.ts";
import type { Repair } from "./records.ts";

const refilling: Repair = {
  stage: "refilling",
  part: "log",
  damage: "lost",
  foundWallMs: 0,
  roster: { id: 1n, clusterId: 1n, members: [] },
  forgottenTerm: 1,
  isRepeated: false,
};

test("a refill finishes once, even if a second snapshot interrupts its commit", (context) => {
  context.mock.timers.enable({ apis: ["setTimeout"] });
  const directory = mkdtempSync(join(tmpdir(), "quorate-healer-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const commits: Synced[] = [];
  const ticker = { every: (ms: number, task: () => void) => every(nodeHost.clock, ms, task) };
  const server = {
    options: { heartbeatMs: 100 },
    raft: { abstains: false },
    loop: { appliedIndex: 9, isStopped: false, ticker },
    store: { currentRevision: 1 },
    cluster: { members: () => [] },
    backend: { durable: { commit: (done: Synced) => commits.push(done) } },
    onDatabaseAhead: () => {},
    start: (published: () => void) => published(),
  };
  const options = {
    ...nodeHost,
    directory,
    walDirectory: directory,
    log: { info() {}, warn() {} },
  };
  const hooks = { ask: undefined, ready: context.mock.fn(), fail: assert.ifError };
  const booted = { storage: { term: () => 2, initialState: () => ({ hardState: { term: 2 } }) } };
  new Healer(options as never, refilling).start(server as never, booted as never, hooks);
  for (let beat = 0; beat < 3; beat++) context.mock.timers.tick(100);
  commits.shift()!(new Error("closed"));
  assert.equal(server.raft.abstains, true);
  for (const done of commits) done(undefined);
  assert.deepEqual([hooks.ready.mock.callCount(), server.raft.abstains], [1, false]);
});
