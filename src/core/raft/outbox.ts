// Queues outgoing messages for the next Ready.
import { assert, zeroId } from "../../base/index.ts";
import { type Message, MessageType } from "./messages.ts";
import type { RaftState } from "./state.ts";

/**
 * Queues a message and fills in its sender and term (send of raft.go). Vote messages already have
 * their term, and forwarded requests get none.
 */
export function send(raft: RaftState, message: Message): void {
  if (message.from === zeroId) message.from = raft.id;
  switch (message.type) {
    case MessageType.MsgVote:
    case MessageType.MsgPreVote:
      assert(message.term > 0, "a vote is asked for in a term", message.term);
      break;
    case MessageType.MsgVoteResp:
    case MessageType.MsgPreVoteResp:
      // A grant or a rejection may depend on a vote that is not yet durable.
      raft.messagesAfterAppend.push(message);
      return;
    case MessageType.MsgAppResp:
      message.term = raft.term;
      raft.messagesAfterAppend.push(message);
      return;
    case MessageType.MsgProp:
    case MessageType.MsgReadIndex:
      break;
    default:
      message.term = raft.term;
  }
  assert(
    message.to !== raft.id,
    "a node writes to itself only what waits for its disk",
    message.to,
    raft.id,
  );
  raft.messages.push(message);
}
