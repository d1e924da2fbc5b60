import assert from "node:assert/strict";
import { test } from "node:test";
import type { RenderStatus } from "./keep-current.ts";
import { DeliveryProgress } from "./progress.ts";

type Keys = readonly [keyCount: number, modRevisionMax: number, content: string];

const reading = {
  prefixes: ["a/"],
  keyHashes: [],
  format: "json",
  separator: "/",
  keepsCase: false,
};

function renderer() {
  const progress = new DeliveryProgress(reading);
  const step = (reload: RenderStatus["reload"], stale?: RenderStatus["stale"]): number[] => {
    progress.stepIsDone({ stale, reload });
    return [progress.state!.revision, progress.state!.contentRevision];
  };
  const render = (revision: number, keys: Keys, reload: RenderStatus["reload"] = "done") => {
    const [keyCount, modRevisionMax, text] = keys;
    const version = { keyCounts: [keyCount], modRevisionMax };
    progress.fileIsCurrent({ revision, version, reading, content: Buffer.from(text) });
    return step(reload);
  };
  return { progress, step, render };
}

test("the revision advances with a put or a deletion, and not with the cluster's revision", () => {
  const { render } = renderer();
  assert.deepEqual(render(10, [2, 5, "a"]), [10, 10]);
  assert.deepEqual(render(11, [2, 5, "a"]), [10, 10]);
  assert.deepEqual(render(12, [2, 12, "a"]), [12, 10]);
  assert.deepEqual(render(13, [1, 12, "a"]), [13, 10]);
  assert.deepEqual(render(14, [1, 14, "b"]), [14, 14]);
});

test("a key that came and went between two reads advances the revision once", () => {
  const { progress, render } = renderer();
  render(10, [1, 5, "a"]);
  progress.keysChanged(13);
  assert.deepEqual(render(11, [1, 5, "a"]), [10, 10]);
  assert.deepEqual(render(13, [1, 5, "a"]), [13, 10]);
  assert.deepEqual(render(14, [1, 5, "a"]), [13, 10]);
});

test("nothing is delivered until the reload succeeds, even if a change without effect follows", () => {
  const { render, step } = renderer();
  render(10, [1, 5, "a"]);
  assert.deepEqual(render(11, [1, 11, "b"], "due"), [10, 10]);
  assert.deepEqual(step("failed"), [10, 10]);
  assert.deepEqual(render(13, [1, 13, "b"], "failed"), [10, 10]);
  assert.deepEqual(step("done", "check-failed"), [13, 11]);
});

test("a delivery is withdrawn while a second reload of its content fails", () => {
  const { render, step } = renderer();
  render(10, [1, 5, "a"]);
  assert.deepEqual(render(11, [1, 5, "a"], "due"), [10, 10]);
  assert.deepEqual(step("failed"), [0, 0]);
  assert.deepEqual(step("done"), [10, 10]);
});

test("revisions from before a restore are not claimed", () => {
  const { progress, render, step } = renderer();
  render(100, [1, 100, "new"]);
  assert.deepEqual(render(50, [1, 40, "old"], "failed"), [0, 0]);
  assert.deepEqual(step("done"), [50, 50]);
  progress.doubtRevisions();
  assert.equal(progress.state, undefined);
  assert.deepEqual(step("done", "no-keys"), [0, 0]);
  assert.deepEqual(render(70, [1, 40, "old"]), [50, 50]);
  assert.deepEqual(render(71, [1, 40, "other history"]), [71, 71]);
});

test("a delivery is withdrawn if a key is deleted during the check that ends a failure", () => {
  const { progress, render, step } = renderer();
  render(10, [1, 5, "a"]);
  step("done", "check-failed");
  progress.keysChanged(12);
  progress.keysChanged(13, { deletes: true });
  assert.equal(progress.state!.revision, 10);
  assert.deepEqual(render(12, [2, 12, "b"], "due"), [0, 0]);
  assert.deepEqual(step("done"), [12, 12]);
});

test("a delivery is withdrawn during the reload of an added key, but of no other change", () => {
  const { render, step } = renderer();
  render(10, [1, 5, "a"]);
  assert.deepEqual(render(12, [2, 12, "b"], "due"), [0, 0]);
  assert.deepEqual(step("done"), [12, 12]);
  assert.deepEqual(render(13, [1, 5, "a"], "due"), [12, 12]);
  assert.deepEqual(step("done"), [13, 13]);
  assert.deepEqual(render(14, [1, 14, "c"], "due"), [13, 13]);
});

test("settings that a program has had only with a canary are withdrawn when it may go back", () => {
  const { progress, render, step } = renderer();
  const withCanary = (revision: number, text: string): number[] => {
    const version = { keyCounts: [1], modRevisionMax: revision };
    const rendering = { revision, version, reading, content: Buffer.from(text) };
    progress.fileIsCurrent(rendering, { revision: 9, state: "delivered" });
    return step("done");
  };
  render(10, [1, 10, "a"]);
  withCanary(10, "a");
  progress.isDeferred();
  assert.deepEqual(step("done"), [10, 10]);
  assert.deepEqual(withCanary(11, "b"), [11, 11]);
  progress.isDeferred();
  assert.deepEqual(step("done"), [0, 0]);
  assert.deepEqual(render(11, [1, 11, "b"]), [11, 11]);
});
