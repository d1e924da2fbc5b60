import assert from "node:assert/strict";
import { test } from "node:test";
import { encodeUtf8, latin1FromBytes } from "../../../base/index.ts";
import { EtcdError } from "../../../core/errors/index.ts";
import { readRange } from "../../../core/apply/index.ts";
import {
  decodeKeyValue,
  decodeRangeResponse,
  encodeDeleteRangeRequest,
  encodePutRequest,
  makeDeleteRangeRequest,
  makePutRequest,
  makeRangeRequest,
} from "../../../core/proto/index.ts";
import type { Settled } from "./raft-loop.ts";
import { leadingServer, type TestServer } from "../member.fixture.ts";

const everyKey = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
const put = (key: string): Uint8Array => encodePutRequest(makePutRequest({ key: encodeUtf8(key) }));
const deletion = encodeDeleteRangeRequest(makeDeleteRangeRequest(everyKey));

/** A member with the keys a to g that deletes two in a step, one step in ten milliseconds. */
function withKeys(): TestServer & {
  keys: () => string;
  told: string[];
  tell: (s: Settled) => void;
} {
  const test = leadingServer({ applyStepKeys: 2, applyPauseMs: 10 });
  const { server, clock } = test;
  const told: string[] = [];
  for (const key of "abcdefg") server.member.propose("put", put(key), () => {});
  clock.settle();
  return {
    ...test,
    told,
    tell: (outcome) => {
      told.push(outcome instanceof EtcdError ? outcome.message : `revision ${outcome.revision}`);
    },
    keys: () => {
      const { body } = readRange(server.store, makeRangeRequest(everyKey));
      const { kvs } = decodeRangeResponse(body!.buffer.subarray(body!.start, body!.at));
      return kvs.map((kv) => latin1FromBytes(decodeKeyValue(kv).key)).join("");
    },
  };
}

test("while many keys are deleted a member reads what was, and does what comes behind afterwards", () => {
  const { server, clock, keys, told, tell } = withKeys();
  const { appliedIndex } = server.member;
  server.member.propose("deleteRange", deletion, tell);
  clock.settle();
  server.member.propose("put", put("new"), tell);
  server.member.readIndex(() => told.push(`read ${keys()}`));
  for (let step = 0; step < 3; step++) {
    clock.advance(10);
    assert.deepEqual([keys(), server.store.currentRevision], ["abcdefg", 8]);
    assert.equal(server.member.appliedIndex, appliedIndex);
    assert.equal(server.backend.backend.isHeld, true);
    assert.deepEqual(told, []);
  }
  // Both are in the log already.
  assert.equal(server.member.committedIndex, appliedIndex + 2);
  clock.advance(10);
  assert.deepEqual(told, ["revision 9", "read ", "revision 10"]);
  assert.equal(server.backend.backend.isHeld, false);
});

test("a member that stops while it deletes many keys tells nobody that it has", () => {
  const { server, clock, keys, told, tell } = withKeys();
  server.member.propose("deleteRange", deletion, tell);
  clock.advance(15);
  server.stop(() => told.push("stopped"));
  clock.advance(1000);
  assert.deepEqual(told, ["etcdserver: server stopped", "stopped"]);
  assert.equal(keys(), "abcdefg");
});
