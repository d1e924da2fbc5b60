// io/rafthttp: etcd's peer protocol. Frequent messages use streams, POST is the fallback, and databases
// are sent in chunks. Messages of one stream arrive in order, at most once. Possible losses are reported
// to raft. Every queue, buffer and wait has a limit. This module owns no socket and makes no raft
// decisions.
export { PeerCounters, TransportCounters } from "./counters.ts";
export { type AskPeer, type PeerAnswer, peerAsker, type PeerQuestion } from "./peer-asker.ts";
export type {
  RaftPort,
  Settled,
  TransportLimits,
  TransportObserver,
  TransportOptions,
} from "./ports.ts";
export { memberIdOf } from "./server/replies.ts";
export type { OutgoingSnapshot, SnapshotSource } from "./snapshot/snapshot-sender.ts";
export type { Channel } from "./peer.ts";
export { Transport } from "./transport.ts";
