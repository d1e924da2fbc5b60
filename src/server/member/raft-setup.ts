// Turns a member's options into its raft node and the settings of its raft loop.
import type { Member } from "../../core/membership/index.ts";
import { decodeInternalRaftRequest, MalformedError } from "../../core/proto/index.ts";
import { type ConfState, type Entry, type OlderLog, RawNode } from "../../core/raft/index.ts";
import { type Id64, seededRandom } from "../../base/index.ts";
import { catchUpSizesOf } from "./catch-up/sizes.ts";
import { raftLog } from "./cluster/raft-log.ts";
import { inflightBytesMin } from "./cluster/round-trips.ts";
import type { MemberDeps } from "./member-deps.ts";
import type { MemberSettings } from "./turn/raft-loop-deps.ts";

/** The request timeout: 5 s for the disk, plus two election timeouts (etcd's ReqTimeout). */
export const requestTimeoutMs = (electionMs: number): number => 5000 + 2 * electionMs;

/** Builds Raft's configuration from the stored members (bootstrap.go, buildConfStateFromV3store). */
export function membersConfState(members: readonly Member[]): ConfState {
  const ids = (isLearner: boolean): Id64[] =>
    members.filter((member) => member.isLearner === isLearner).map(({ id }) => id);
  return {
    voters: ids(false),
    learners: ids(true),
    votersOutgoing: [],
    learnersNext: [],
    autoLeave: false,
  };
}

/**
 * The leader renews leases from its own state, without a read index. A revocation is therefore never
 * promised, or the leader could renew a lease after a follower has reported its end.
 */
function mayPromise({ data }: Entry): boolean {
  try {
    return decodeInternalRaftRequest(data).request?.case !== "leaseRevoke";
  } catch (error) {
    // The requests of etcd 3.5's v2 store have another format.
    if (error instanceof MalformedError) return false;
    throw error;
  }
}

export function startRaft(
  { options, booted, random, log }: MemberDeps,
  olderLog: OlderLog,
): RawNode {
  const raft: RawNode = new RawNode({
    id: booted.id,
    electionTicks: Math.trunc(options.electionMs / options.heartbeatMs),
    heartbeatTicks: 1,
    storage: booted.storage,
    olderLog,
    random: seededRandom(random.bits32()),
    asyncStorageWrites: true,
    ...replicationLimits,
    checkQuorum: true,
    preVote: options.preVote,
    rankedElections: options.preVote,
    readShortcut: true,
    earlyCommit: options.commitsEarly === true ? { mayPromise } : undefined,
    observer: raftLog(log, booted.id, () => raft.term),
  });
  if (booted.peers.length > 0) raft.bootstrap(booted.peers);
  return raft;
}

export const loopSettings = ({ options, booted }: MemberDeps): MemberSettings => ({
  id: booted.id,
  heartbeatMs: options.heartbeatMs,
  electionMs: options.electionMs,
  requestTimeoutMs: requestTimeoutMs(options.electionMs),
  maxRequestBytes: options.maxRequestBytes,
  snapshotCatchUpEntries: options.snapshotCatchUpEntries,
  memoryBytesMax: catchUpSizesOf(options).memoryBytesMax,
  snapshotCount: options.snapshotCount,
  warningApplyMs: options.warningApplyMs,
  applyPauseMs: options.applyPauseMs,
  prioritizesRevokes: options.prioritizesRevokes,
  commitsEarly: options.commitsEarly,
});

/** How much a leader sends to one follower without an acknowledgement. Sizes are in bytes. */
const replicationLimits = {
  /** Size limit of one append (maxSizePerMsg of etcd's raft.go). */
  messageSizeMax: 512 * 1024,
  /** The most appends in flight. */
  inflightMessagesMax: 512,
  /** The most bytes in flight, until the round-trip times to the other members are known. */
  inflightBytesMax: inflightBytesMin,
} as const;
