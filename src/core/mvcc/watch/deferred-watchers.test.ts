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

test("only a compaction that reaches the change waits, and not for a full or closed stream", () => {
  for (const end of ["reads", "is full", "closes"]) {
    const { world, sink, stream } = deferred();
    const { hub } = world;
    assert.deepEqual([hub.deferred.need(2), hub.deferred.need(3)], [false, true]);
    let goes = 0;
    hub.deferred.whenRead(3, () => goes++);
    hub.tick(0);
    assert.equal(goes, 0);
    if (end === "is full") sink.capacity = 0;
    if (end === "closes") stream.close();
    else world.catchUp();
    hub.tick(0);
    assert.equal(goes, 1, end);
  }
});
