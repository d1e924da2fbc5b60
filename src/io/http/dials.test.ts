import assert from "node:assert/strict";
import { test } from "node:test";
import { type Caller, type Dial, Dials, dialsMax } from "./dials.ts";

/** An address whose dials end when the test says so. */
function dialsToOneAddress(): {
  dials: Dials;
  begun: string[];
  under: Dial[];
  call: (name: string, isFree?: boolean) => Caller;
} {
  const dials = new Dials();
  const begun: string[] = [];
  const under: Dial[] = [];
  const call = (name: string, isFree = false): Caller => {
    const begin = (): void => {
      begun.push(name);
      if (!isFree) under.push(dials.dial());
    };
    const caller = { begin, waits: true };
    dials.enter(caller);
    return caller;
  };
  return { dials, begun, under, call };
}

test("concurrent dials are limited, and only one runs after a failure", () => {
  const { dials, begun, under, call } = dialsToOneAddress();
  for (let at = 0; at < dialsMax + 3; at++) call(`${at}`);
  assert.equal(begun.length, dialsMax);
  dials.failed(under.shift()!);
  assert.equal(begun.length, dialsMax, "the others are under way still");
  while (under.length > 1) dials.failed(under.shift()!);
  assert.equal(begun.length, dialsMax);
  dials.failed(under.shift()!);
  assert.equal(begun.length, dialsMax + 1);
  dials.connected(under.shift()!);
  assert.equal(begun.length, dialsMax + 3);
});

test("the dial of an aborted call serves the next call", () => {
  const { dials, begun, under, call } = dialsToOneAddress();
  dials.failed(dials.dial());
  const first = call("first");
  call("second", true);
  dials.giveUp(first);
  assert.deepEqual(begun, ["first"]);
  dials.connected(under[0]!);
  assert.deepEqual(begun, ["first", "second"]);
});

test("an idle connection is used while dials fail, but a closed one is not", () => {
  const { dials, begun, under, call } = dialsToOneAddress();
  const first = call("first");
  dials.connected(under.shift()!);
  dials.failed(dials.dial());
  const unanswered = dials.dial();
  call("second", true);
  assert.deepEqual(begun, ["first"]);
  dials.leave(first);
  assert.deepEqual(begun, ["first", "second"]);
  const third = call("third");
  dials.closed();
  assert.deepEqual(begun, ["first", "second"]);
  dials.giveUp(third);
  dials.failed(unanswered);
  assert.deepEqual(begun, ["first", "second"]);
});
