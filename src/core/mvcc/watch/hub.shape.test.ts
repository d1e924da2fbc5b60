// Which revisions share a response. test/conformance/response-shape.test.ts checks the rules against etcd.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type RecordingSink, specOf, World } from "./hub.fixture.ts";

/** Each response as `header revision: revisions of its events`. */
const shapes = (sink: RecordingSink): string[] =>
  sink.take().map((seen) => {
    assert.ok(seen.kind === "events");
    return `${seen.revision}: ${seen.events.map(({ revision }) => revision).join()}`;
  });

test("the revisions of one turn get a response each, in order across the watchers of a stream", () => {
  const world = new World();
  const { sink, stream } = world.open();
  stream.create(specOf("a", { rangeEnd: "c" }));
  stream.create(specOf("c"));
  world.publish("a=1", "b=1");
  world.publish("c=1");
  world.publish("a=2");
  world.write("z=1");
  assert.deepEqual(shapes(sink), ["2: 2,2", "3: 3", "4: 4"]);
});

test("a watcher that had to wait gets a response per revision, and one started in the past a batch", () => {
  const world = new World();
  const waiting = world.open();
  const late = world.open();
  waiting.stream.create(specOf("a"));
  waiting.sink.capacity = 0;
  for (const change of ["a=1", "a=2", "z=1"]) world.write(change);
  late.stream.create(specOf("a", { startRevision: 2 }));
  waiting.sink.capacity = Infinity;
  waiting.stream.drained();
  world.catchUp();
  world.publish("a=3");
  world.write("a=4");
  assert.deepEqual(shapes(waiting.sink), ["2: 2", "3: 3", "5: 5", "6: 6"]);
  assert.deepEqual(shapes(late.sink), ["4: 2,3", "5: 5", "6: 6"]);
});

test("a watcher that had to wait gets batches only if it is more than 5,000 revisions behind", () => {
  for (const behind of [5000, 5001]) {
    const world = new World();
    const { sink, stream } = world.open();
    stream.create(specOf("a"));
    sink.capacity = 0;
    for (let count = 0; count <= behind; count++) world.write("a=1");
    sink.capacity = Infinity;
    stream.drained();
    world.catchUp();
    assert.equal(sink.seen.length === behind + 1, behind === 5000);
    assert.equal(sink.texts().length, behind + 1);
  }
});

test("a short history comes in one response, however many other writes lie within it", () => {
  const world = new World();
  const { sink, stream } = world.open();
  world.write("a=1");
  for (let count = 0; count < 5000; count++) world.write("z=1");
  world.write("a=2");
  stream.create(specOf("a", { startRevision: 1 }));
  while (world.hub.catchUp(100));
  assert.deepEqual(shapes(sink), ["5003: 2,5003"]);
});
