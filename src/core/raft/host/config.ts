// The settings of a raft node.
import { assert, type Id64, type RandomSource, zeroId } from "../../../base/index.ts";
import { noLimit } from "../log/entry-size.ts";
import type { OlderLog } from "../log/older-log.ts";
import type { Storage } from "../log/storage.ts";
import { type Entry, isLocalTarget } from "../messages.ts";
import type { RaftObserver } from "./events.ts";

/**
 * How a linearizable read is confirmed: "safe" asks a quorum who leads; "lease" trusts the clocks,
 * and needs `checkQuorum`.
 */
export type ReadOnlyOption = "safe" | "lease";

export interface EarlyCommitConfig {
  /** Returns false for an entry that no follower may apply before the leader has committed it. */
  readonly mayPromise: (entry: Entry) => boolean;
}

/** The settings of one node (Config of raft.go). Sizes are in bytes, Infinity is no limit. */
export interface Config {
  /** This node's id: not zero and not one of the two highest numbers. */
  readonly id: Id64;
  /** A follower campaigns after hearing from no leader for one to two times this many ticks. */
  readonly electionTicks: number;
  /** Ticks between heartbeats. It must be below `electionTicks`; a tenth works well. */
  readonly heartbeatTicks: number;
  readonly storage: Storage;
  /** Without it, a follower that needs compacted entries gets a snapshot. Go's raft has no such option. */
  readonly olderLog?: OlderLog | undefined;
  /** Draws the election timeouts. */
  readonly random: RandomSource;
  /** On a restart, the last entry already applied; entries up to it are not given out again. */
  readonly applied?: number;
  /** Uses messages to storage threads instead of Ready and advance (storage-threads.ts). */
  readonly asyncStorageWrites?: boolean;
  /** The most encoded entry bytes in one append; 0 means one entry per message. */
  readonly messageSizeMax: number;
  /** The most encoded bytes being applied at a time. If absent or 0, `messageSizeMax` is used. */
  readonly committedSizeMaxPerReady?: number;
  /** The most uncommitted payload bytes that a leader accepts. If absent or 0, there is no limit. */
  readonly uncommittedSizeMax?: number;
  /** The most appends in flight to one follower. */
  readonly inflightMessagesMax: number;
  /** The most payload bytes in flight to one follower. If absent or 0, there is no limit. */
  readonly inflightBytesMax?: number;
  /** A leader steps down if no quorum responds. Followers of a live leader ignore vote requests. */
  readonly checkQuorum?: boolean;
  /** Run a pre-vote before starting a new term (raft thesis 9.6). */
  readonly preVote?: boolean;
  /**
   * When the leader falls silent, followers campaign in order of id instead of at random. The first
   * starts just after the election timeout. Requires `preVote`. Go's raft has no such option.
   */
  readonly rankedElections?: boolean;
  readonly readOnlyOption?: ReadOnlyOption;
  /**
   * A leader confirms a follower's read without a round of heartbeats if the two are a quorum. Both
   * need the option. Go's raft has no such option.
   */
  readonly readShortcut?: boolean;
  /** Gives and takes promises (early-commit/early-commit.ts). Go's raft has no such option. */
  readonly earlyCommit?: EarlyCommitConfig | undefined;
  /** Followers drop proposals instead of forwarding them to the leader. */
  readonly disableProposalForwarding?: boolean;
  /**
   * Accept configuration changes without validation. The host must then check them, because an invalid
   * one stops the node when it is applied.
   */
  readonly disableConfChangeValidation?: boolean;
  /** A leader that is removed or becomes a learner steps down. */
  readonly stepDownOnRemoval?: boolean;
  /** Receives events for logs and metrics. */
  readonly observer?: RaftObserver;
}

/** The settings with every default filled in. */
export type Settings = Required<Omit<Config, "observer" | "earlyCommit" | "olderLog">> &
  Pick<Config, "observer" | "earlyCommit" | "olderLog">;

/** Validates the settings, with the error texts of etcd's raft. */
export function settingsOf(config: Config): Settings {
  assert(config.id !== zeroId, "cannot use none as id");
  assert(!isLocalTarget(config.id), "cannot use local target as id");
  assert(config.heartbeatTicks > 0, "heartbeat tick must be greater than 0");
  assert(
    config.electionTicks > config.heartbeatTicks,
    "election tick must be greater than heartbeat tick",
    config.electionTicks,
    config.heartbeatTicks,
  );
  assert(config.inflightMessagesMax > 0, "max inflight messages must be greater than 0");
  const committedSizeMaxPerReady = config.committedSizeMaxPerReady || config.messageSizeMax;
  assert(committedSizeMaxPerReady > 0, "applying has room for something");
  const inflightBytesMax = orNoLimit(config.inflightBytesMax);
  assert(
    inflightBytesMax >= config.messageSizeMax,
    "max inflight bytes must be >= max message size",
    inflightBytesMax,
    config.messageSizeMax,
  );
  const readOnlyOption = config.readOnlyOption ?? "safe";
  assert(
    readOnlyOption === "safe" || config.checkQuorum === true,
    "CheckQuorum must be enabled when ReadOnlyOption is ReadOnlyLeaseBased",
  );
  assert(
    readOnlyOption === "safe" || config.earlyCommit === undefined,
    "lease-based reads would ignore promises",
  );
  return {
    ...config,
    applied: config.applied ?? 0,
    asyncStorageWrites: config.asyncStorageWrites ?? false,
    committedSizeMaxPerReady,
    uncommittedSizeMax: orNoLimit(config.uncommittedSizeMax),
    inflightBytesMax,
    checkQuorum: config.checkQuorum ?? false,
    preVote: config.preVote ?? false,
    rankedElections: config.rankedElections === true && config.preVote === true,
    readOnlyOption,
    readShortcut: config.readShortcut ?? false,
    disableProposalForwarding: config.disableProposalForwarding ?? false,
    disableConfChangeValidation: config.disableConfChangeValidation ?? false,
    stepDownOnRemoval: config.stepDownOnRemoval ?? false,
  };
}

const orNoLimit = (size: number | undefined): number => size || noLimit;
