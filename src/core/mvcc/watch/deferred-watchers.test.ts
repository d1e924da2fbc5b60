import assert from "node:assert/strict";
import { test } from "node:test";
import { bytesFromLatin1 } from "../../../base/index.ts";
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

test("only a compaction that reaches the change keeps history, and not for a full or closed stream", () => {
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
    hub.tick(0);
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
