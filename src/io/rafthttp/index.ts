// io/rafthttp: etcd's peer protocol (docs/internals/rafthttp.md).
//
// A message reaches a peer in one of three ways. A "stream" is a long-lived GET response, which the
// receiver dials and we write to. The "pipeline" sends one message per POST, and is the fallback
// while there is no stream. A snapshot has a POST of its own, which carries the database in chunks.
//
// Messages of one stream arrive in order, at most once. Possible losses are reported to raft. Every
// queue, buffer and wait has a limit. This module owns no socket and makes no raft decisions.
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
