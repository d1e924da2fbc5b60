import assert from "node:assert/strict";
import { test } from "node:test";
import type { Clock } from "../../io/host/index.ts";
import type { Stored } from "../archive/names.ts";
import { Timeline } from "../archive/timeline.ts";
import { Presence } from "./presence.ts";

function changes(runId: string, revision: number, timeMs: number): Stored {
  const run = { timeline: "t", id: runId, parent: "0", sequence: 0, revision: 1 };
  const name = `${runId}/${revision}-${timeMs}`;
  const batches = { first: revision, last: revision };
  return { kind: "changes", run, ...batches, revision, timeMs, ending: "", name, bytes: 1 };
}

/** A writer whose cluster is at revision 2, and which has run for the first minute. */
function writer() {
  const time = { nowMs: 0, wallMs: 0 };
  const clock = { nowMs: () => time.nowMs, wallMs: () => time.wallMs };
  const presence = new Presence(clock as Clock);
  const run = (seconds: number, { hasStorage = true } = {}): void => {
    for (let second = 0; second < seconds; second++) {
      time.nowMs += 1000;
      time.wallMs += 1000;
      presence.noteContact("cluster");
      if (hasStorage) presence.noteContact("storage");
    }
  };
  const reviewed = [changes("former", 1, -5000), changes("own", 2, 1000)];
  const blamesCopy = (...added: Stored[]): boolean =>
    presence.isForkOfCopy(new Timeline("t", [...reviewed, ...added]), new Timeline("t", reviewed), {
      runId: "own",
      revision: 2,
    });
  run(60);
  return { time, run, blamesCopy };
}

test("writes that began while the writer was running are a copy's", () => {
  assert.ok(writer().blamesCopy(changes("other", 3, 30_000)));
});

test("writes in the writer's own run are lost, even if another run follows them", () => {
  assert.ok(!writer().blamesCopy(changes("own", 3, 20_000), changes("other", 4, 30_000)));
});

test("writes from the writer's future are lost", () => {
  assert.ok(!writer().blamesCopy(changes("other", 3, 90_000)));
});

test("writes are lost if they began during a pause that only the wall clock shows", () => {
  const { time, blamesCopy } = writer();
  time.wallMs += 20_000;
  assert.ok(!blamesCopy(changes("other", 3, 70_000), changes("other", 4, 80_000)));
});

test("writes may be lost if they began while the writer could not reach the storage", () => {
  const { run, blamesCopy } = writer();
  run(20, { hasStorage: false });
  run(20);
  assert.ok(!blamesCopy(changes("other", 3, 70_000)));
  assert.ok(blamesCopy(changes("other", 3, 90_000)));
});
