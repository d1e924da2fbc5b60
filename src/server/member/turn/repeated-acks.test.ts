import assert from "node:assert/strict";
import { test } from "node:test";
import { type Message, MessageType } from "../../../core/raft/index.ts";
import { RepeatedAcks } from "./repeated-acks.ts";

test("only an acknowledgement that repeats the last one, in answer to a commit, is dropped", () => {
  const acks = new RepeatedAcks();
  const isSent = (isCommitOnly: boolean, fields: Partial<Message> = {}): boolean => {
    const ack = { type: MessageType.MsgAppResp, term: 2, index: 7, reject: false, ...fields };
    return acks.worthSending([ack as Message], isCommitOnly).length === 1;
  };
  assert.ok(isSent(true), "the first");
  assert.ok(!isSent(true));
  assert.ok(isSent(false), "the leader asks again");
  assert.ok(isSent(true, { reject: true }));
  assert.ok(isSent(true, { type: MessageType.MsgVoteResp }));
  assert.ok(isSent(true, { index: 8 }));
  assert.ok(isSent(true, { index: 8, term: 3 }));
});
