// Determines which fields of a Raft message etcd writes even when they are zero. In proto2, an absent
// scalar and an explicit zero are encoded differently, although readers treat them alike.
import type { Message } from "./messages.ts";

const logTerm = 1 << 5;
const index = 1 << 6;
const commit = 1 << 8;
const rejectHint = 1 << 11;

/**
 * Returns a bit set of the field numbers that are written even when zero. It follows raft.go of
 * go.etcd.io/raft v3.7.0. The link heartbeat of rafthttp is a MsgHeartbeat without a sender, and carries
 * only its type.
 */
export function forcedFields(message: Message): number {
  switch (message.type) {
    case 3: // MsgApp
      return logTerm | index | commit;
    case 4: // MsgAppResp
      return message.reject ? logTerm | index | rejectHint : 0;
    case 5: // MsgVote
    case 17: // MsgPreVote
      return logTerm | index;
    case 8: // MsgHeartbeat
      return message.from === 0n ? 0 : commit;
    case 16: // MsgReadIndexResp
      return index;
    default:
      return 0;
  }
}
