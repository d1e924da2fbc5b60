import assert from "node:assert/strict";
import { test } from "node:test";
import { bytesFromLatin1 } from "../../../base/index.ts";
import { backlogWaitMsMax } from "./deferred-watchers.ts";
import { specOf, World } from "./hub.fixture.ts";

/** A watcher that has yet to read revision 3, which counts as large. */
function deferred(): { world: World } & ReturnType<World["open"]> {
  const world = new World();
  world.write("a=1");
  const { sink, stream } = world.open();
  stream.create(specOf("a"));
  const key = bytesFromLatin1("a");
  world.history.write([{ key, value: undefined }]);
  world.hub.publishLarge(3, { key, end: undefined });
  return { world, sink, stream };
}

test("a progress request right after a large change is answered after its events", () => {
  const { world, sink, stream } = deferred();
  stream.requestProgress();
  world.hub.tick(0);
  assert.deepEqual(sink.take(), []);
  world.catchUp();
  world.hub.tick(0);
  world.hub.tick(0);
  assert.deepEqual(
    sink.take().map(({ kind }) => kind),
    ["events", "progress"],
  );
});

test("only a compaction that reaches the change keeps history, and only until the stream reads, closes or stalls", () => {
  for (const end of ["reads", "is full", "closes"]) {
    const { world, sink, stream } = deferred();
    const { hub, history } = world;
    for (const revision of [2, 3]) {
      hub.deferred.keepHistory(history, revision);
      history.compact(revision);
      hub.tick(0);
      assert.equal(history.historyFrom, 2);
    }
    if (end === "is full") sink.capacity = 0;
    if (end === "closes") stream.close();
    else world.catchUp();
    hub.tick(end === "is full" ? backlogWaitMsMax : 0);
    assert.equal(history.historyFrom, 3, end);
  }
});

test("history that is kept for a deferred watcher is compacted for a new one", () => {
  const { world, sink } = deferred();
  world.write("b=1");
  world.hub.deferred.keepHistory(world.history, 4);
  world.history.compact(4);
  const late = world.open();
  late.stream.create({ ...specOf("a"), startRevision: 3 });
  world.catchUp();
  assert.deepEqual(
    [sink, late.sink].map((each) => each.take().map(({ kind }) => kind)),
    [["events"], ["compacted"]],
  );
});

/**
 * A watcher whose stream has room for one response, and has been sent the first of revisions 2 to
 * 11.
 */
function backlogged(): { world: World } & ReturnType<World["open"]> {
  const world = new World();
  const { sink, stream } = world.open();
  stream.create(specOf("a"));
  sink.capacity = 1;
  for (let value = 0; value < 10; value++) {
    world.write(`a=${value}`);
    world.hub.flush();
  }
  return { world, sink, stream };
}

function compactAll({ hub, history }: World): void {
  hub.deferred.keepHistory(history, history.currentRevision);
  history.compact(history.currentRevision);
}

test("a watcher that a burst has left behind survives a compaction if its client reads in time", () => {
  const { world, sink, stream } = backlogged();
  compactAll(world);
  world.hub.tick(backlogWaitMsMax - 1);
  sink.capacity = 100;
  stream.drained();
  world.catchUp();
  assert.equal(sink.texts().length, 10);
  world.hub.tick(backlogWaitMsMax - 1);
  assert.equal(world.history.historyFrom, 11);
});

test("a client that keeps reading too slowly delays a compaction for a limited time", () => {
  const { world, sink, stream } = backlogged();
  compactAll(world);
  for (const share of [0.25, 0.5, 0.75, 1]) {
    assert.ok(world.history.historyFrom < 11);
    world.hub.tick(share * backlogWaitMsMax);
    sink.capacity = 1;
    stream.drained();
    world.catchUp();
  }
  assert.equal(world.history.historyFrom, 11);
  assert.equal(sink.take().at(-1)?.kind, "compacted");
});

test("a client that stopped reading a while ago does not delay a compaction", () => {
  const { world } = backlogged();
  world.hub.tick(backlogWaitMsMax);
  compactAll(world);
  assert.equal(world.history.historyFrom, 11);
});
