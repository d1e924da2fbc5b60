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

/**
 * Creates a member with the keys a to g. A deletion removes two keys per step, with 10 ms between
 * steps.
 */
function withKeys(): TestServer & {
  keys: () => string;
  answers: string[];
  record: (s: Settled) => void;
} {
  const test = leadingServer({ applyStepKeys: 2, applyPauseMs: 10 });
  const { server, clock } = test;
  const answers: string[] = [];
  for (const key of "abcdefg") server.loop.propose("upkeep", "put", put(key), () => {});
  clock.settle();
  return {
    ...test,
    answers,
    record: (outcome) => {
      answers.push(outcome instanceof EtcdError ? outcome.message : `revision ${outcome.revision}`);
    },
    keys: () => {
      const { body } = readRange(server.store, makeRangeRequest(everyKey));
      const { kvs } = decodeRangeResponse(body!.buffer.subarray(body!.start, body!.at));
      return kvs.map((kv) => latin1FromBytes(decodeKeyValue(kv).key)).join("");
    },
  };
}

test("during a large deletion, reads see the old state and later entries wait", () => {
  const { server, clock, keys, answers, record } = withKeys();
  const { appliedIndex } = server.loop;
  server.loop.propose("upkeep", "deleteRange", deletion, record);
  clock.settle();
  server.loop.propose("upkeep", "put", put("new"), record);
  server.loop.readIndex(() => answers.push(`read ${keys()}`));
  for (let step = 0; step < 3; step++) {
    clock.advance(10);
    assert.deepEqual([keys(), server.store.currentRevision], ["abcdefg", 8]);
    assert.equal(server.loop.appliedIndex, appliedIndex);
    assert.equal(server.backend.backend.isHeld, true);
    assert.deepEqual(answers, []);
  }
  // Both are in the log already.
  assert.equal(server.loop.committedIndex, appliedIndex + 2);
  clock.advance(10);
  assert.deepEqual(answers, ["revision 9", "read ", "revision 10"]);
  assert.equal(server.backend.backend.isHeld, false);
});

test("a member that stops while it deletes many keys does not acknowledge the deletion", () => {
  const { server, clock, keys, answers, record } = withKeys();
  server.loop.propose("upkeep", "deleteRange", deletion, record);
  clock.advance(15);
  server.stop(() => answers.push("stopped"));
  clock.advance(1000);
  assert.deepEqual(answers, ["etcdserver: server stopped", "stopped"]);
  assert.equal(keys(), "abcdefg");
});
