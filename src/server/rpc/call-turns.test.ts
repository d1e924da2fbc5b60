import assert from "node:assert/strict";
import { test } from "node:test";
import { InProcessCall } from "../../io/grpc/index.ts";
import { CallTurns } from "./call-turns.ts";

function setUp() {
  const turns = new CallTurns(2);
  const started: { readonly name: string; readonly done: () => void }[] = [];
  const ask = (address: string, user: string): InProcessCall => {
    const peer = { address, commonName: undefined };
    const call = new InProcessCall({ path: "", peer, onMessage: () => true, onEnd: () => {} });
    turns.take(call, user, (done) => started.push({ name: `${address} ${user}`, done }));
    return call;
  };
  return { started, ask };
}

test("a login passes a storm of one user on many connections, and of many users on one", () => {
  const { started, ask } = setUp();
  for (let at = 0; at < 3000; at++) {
    ask(`wide:${at}`, "crawler");
    ask("narrow:1", `user${at}`);
  }
  ask("quiet:1", "quiet");
  assert.equal(started.length, 2);
  started[0]!.done();
  started[0]!.done();
  assert.deepEqual(
    started.slice(2).map(({ name }) => name),
    ["quiet:1 quiet"],
  );
});

test("cancelled calls never start, and all others do", () => {
  const { started, ask } = setUp();
  const calls = Array.from({ length: 100 }, (_, at) => ask("a:1", `${at}`));
  for (const call of calls.slice(2, 98)) call.cancel();
  for (const { done } of started) done();
  assert.deepEqual(
    started.map(({ name }) => name),
    ["a:1 0", "a:1 1", "a:1 98", "a:1 99"],
  );
});
