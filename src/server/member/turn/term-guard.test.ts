import assert from "node:assert/strict";
import { test } from "node:test";
import { type Message, MessageType, newMessage } from "../../../core/raft/index.ts";
import { TermGuard } from "./term-guard.ts";

test("messages wait until every new term and vote is saved, but not for a commit", () => {
  const sent: Message[] = [];
  const guard = new TermGuard({ term: 1, vote: 0n, commit: 0 }, (some) => sent.push(...some));
  const message = newMessage(MessageType.MsgVote, 2n);
  assert.equal(guard.begin({ term: 1, vote: 0n, commit: 5 }), false);
  guard.send([message]);
  assert.equal(sent.length, 1);
  assert.equal(guard.begin({ term: 1, vote: 3n, commit: 5 }), true);
  assert.equal(guard.begin({ term: 2, vote: 3n, commit: 5 }), true);
  guard.send([message]);
  guard.saved();
  assert.equal(sent.length, 1);
  guard.saved();
  assert.equal(sent.length, 2);
});
