// Connects the raft loop to the peer transport (the transport's part of etcdserver's raft.go and
// server.go).
import { formatDuration, type Id64, id64Hex } from "../../../base/index.ts";
import { errors, type EtcdError } from "../../../core/errors/index.ts";
import type { Cluster, Member as ClusterMember } from "../../../core/membership/index.ts";
import { type Message, MessageType } from "../../../core/raft/index.ts";
import type { Clock, Log } from "../../../io/host/index.ts";
import type { RaftPort, Transport } from "../../../io/rafthttp/index.ts";
import type { RaftLoop } from "../turn/raft-loop.ts";
import type { LostLeader } from "./lost-leader.ts";
import { RoundTrips } from "./round-trips.ts";

export interface PeersDeps {
  readonly memberId: Id64;
  readonly cluster: Cluster;
  readonly clock: Clock;
  readonly log: Log;
  readonly heartbeatMs: number;
  readonly electionMs: number;
  readonly loop: () => RaftLoop;
  /** Sends a snapshot message together with the database. */
  readonly sendSnapshot: (message: Message) => void;
  /** Called when a peer reports that this member has been removed from the cluster. */
  readonly removed: () => void;
  readonly onMessage?: ((message: Message) => void) | undefined;
  readonly lostLeader: () => LostLeader;
  readonly limitInflightBytes: (bytesMax: number) => void;
}

/** The part of the transport that this file uses. The simulator and tests implement only this. */
export type PeerTransport = Pick<
  Transport,
  | "send"
  | "sendSnapshot"
  | "addPeer"
  | "addRemote"
  | "removePeer"
  | "removeAllPeers"
  | "updatePeer"
  | "activeSinceMs"
  | "activePeers"
  | "stop"
>;

export class Peers implements RaftPort {
  readonly #deps: PeersDeps;
  readonly transport: PeerTransport;
  /** When each member was last sent a heartbeat. */
  readonly #heartbeatMs = new Map<Id64, number>();
  readonly #roundTrips = new RoundTrips();
  #sharesLineage: (from: Id64) => boolean = () => true;
  #leadElectedMs = -Infinity;
  /** Heartbeats that went out late (etcd_server_heartbeat_send_failures_total). */
  lateHeartbeats = 0;
  /** Whether the transport knows the members yet. */
  hasBegun = false;

  constructor(deps: PeersDeps, connect: (port: RaftPort) => PeerTransport) {
    this.#deps = deps;
    this.transport = connect(this);
  }

  // Incoming messages.

  /**
   * Rejects messages from any peer for which `sharesLineage` returns false. After
   * --force-new-cluster, a former peer has the same cluster ID but a different log.
   */
  checkSendersWith(sharesLineage: (from: Id64) => boolean): void {
    this.#sharesLineage = sharesLineage;
  }

  /**
   * Passes a peer's message to the Raft loop, unless its sender or its recipient is not acceptable.
   * Messages that arrive before `begin` are dropped.
   */
  process(message: Message, settled: (error: Error | undefined) => void): void {
    const { cluster, memberId, log } = this.#deps;
    const local = (): Record<string, string> => ({ "local-member-id": id64Hex(memberId) });
    if (cluster.isRemoved(message.from)) {
      const fields = { ...local(), "removed-member-id": id64Hex(message.from) };
      log.warn("rejected Raft message from removed member", fields);
      return settled(new Error("cannot process message from removed member"));
    }
    if (message.to !== memberId) {
      const fields = { ...local(), "mismatch-member-id": id64Hex(message.to) };
      log.warn("rejected Raft message to mismatch member", fields);
      return settled(new Error("cannot process message to mismatch member"));
    }
    if (!this.#sharesLineage(message.from)) {
      const sender = id64Hex(message.from);
      return settled(
        new Error(
          `member ${sender} is not known to share the history of this member, which was started with --force-new-cluster`,
        ),
      );
    }
    const loop = this.#deps.loop();
    if (loop.isStopped) return settled(new Error("raft: stopped"));
    // The checks before the start decide whether this member's log may meet those of its peers.
    if (!this.hasBegun || !this.#deps.lostLeader().admits(message)) return settled(undefined);
    this.#deps.onMessage?.(message);
    loop.receive(message, settled);
  }

  isIdRemoved(id: Id64): boolean {
    return this.#deps.cluster.isRemoved(id);
  }

  reportUnreachable(id: Id64): void {
    this.#deps.loop().request((raft) => raft.reportUnreachable(id));
  }

  reportSnapshot(id: Id64, outcome: "finished" | "failed"): void {
    this.#deps.loop().request((raft) => raft.reportSnapshot(id, outcome));
  }

  reportDown(id: Id64): void {
    this.#deps.lostLeader().peerDown(id);
  }

  reportReconnected(id: Id64): void {
    this.#deps.loop().reconnected(id);
  }

  reportRoundTrip(id: Id64, ms: number): void {
    this.#roundTrips.add(id, ms);
    this.#deps.limitInflightBytes(this.#roundTrips.inflightBytes);
  }

  /** The time that a write from this member spends on the network before it is committed. */
  get commitRoundTripMs(): number {
    const { cluster, memberId, loop } = this.#deps;
    const others = cluster.members().filter(({ id, isLearner }) => id !== memberId && !isLearner);
    return this.#roundTrips.commitMs(
      loop().lead,
      others.map(({ id }) => id),
    );
  }

  localMemberRemoved(): void {
    this.#deps.removed();
  }

  // Outgoing messages.

  /**
   * Sends one turn's Raft messages. Of consecutive acknowledgements to a member, only the last is
   * sent. Messages to removed members are dropped, and snapshots are sent separately.
   */
  send(messages: readonly Message[]): void {
    const { cluster } = this.#deps;
    const going: Message[] = [];
    for (const [at, message] of messages.entries()) {
      if (cluster.isRemoved(message.to)) continue;
      switch (message.type) {
        case MessageType.MsgSnap:
          this.#deps.sendSnapshot(message);
          continue;
        case MessageType.MsgAppResp:
          if (isSuperseded(message, messages[at + 1])) continue;
          break;
        case MessageType.MsgHeartbeat:
          this.#observeHeartbeat(message.to);
          break;
        case MessageType.MsgPreVote:
          this.#deps.lostLeader().sending(message);
          break;
        default:
      }
      going.push(message);
    }
    if (going.length > 0) this.transport.send(going);
  }

  /**
   * Warns about late heartbeats, which can cost a busy leader its leadership
   * (contention.TimeoutDetector).
   */
  #observeHeartbeat(to: Id64): void {
    const { clock, heartbeatMs, log } = this.#deps;
    const nowMs = clock.nowMs();
    const lastMs = this.#heartbeatMs.get(to);
    this.#heartbeatMs.set(to, nowMs);
    const exceededMs = lastMs === undefined ? 0 : nowMs - lastMs - 2 * heartbeatMs;
    if (exceededMs <= 0) return;
    this.lateHeartbeats++;
    log.warn(
      "leader failed to send out heartbeat on time; took too long, leader is overloaded likely " +
        "from slow disk",
      {
        to: id64Hex(to),
        "heartbeat-interval": `${heartbeatMs}ms`,
        "expected-duration": `${2 * heartbeatMs}ms`,
        "exceeded-duration": formatDuration(exceededMs),
      },
    );
  }

  // Connection state.

  /** Connects to the members known at the start. `remotes` are members of a cluster that we are joining. */
  begin(members: readonly ClusterMember[], remotes: readonly ClusterMember[]): void {
    const { memberId } = this.#deps;
    this.hasBegun = true;
    for (const { id, peerUrls } of remotes) {
      if (id !== memberId) this.transport.addRemote(id, peerUrls);
    }
    for (const { id, peerUrls } of members) {
      if (id !== memberId) this.transport.addPeer(id, peerUrls);
    }
  }

  /** Updates the transport after a membership change. `member` is undefined if it was removed. */
  memberChanged(id: Id64, member: ClusterMember | undefined, isNew: boolean): void {
    if (id === this.#deps.memberId) return;
    if (member === undefined) this.#roundTrips.remove(id);
    if (member === undefined) this.transport.removePeer(id);
    else if (isNew) this.transport.addPeer(id, member.peerUrls);
    else this.transport.updatePeer(id, member.peerUrls);
  }

  /** Replaces all peers with the members of an installed snapshot. */
  replace(): void {
    const { cluster, log } = this.#deps;
    log.info("removing old peers from network");
    this.transport.removeAllPeers();
    log.info("removed old peers from network");
    log.info("adding peers from new cluster configuration");
    this.begin(cluster.members(), []);
    log.info("added peers from new cluster configuration");
  }

  leaderChanged(isLeader: boolean): void {
    this.#heartbeatMs.clear();
    if (isLeader) this.#leadElectedMs = this.#deps.clock.nowMs();
  }

  isConnectedSince(id: Id64, sinceMs: number): boolean {
    const activeMs = this.transport.activeSinceMs(id);
    return activeMs !== undefined && activeMs < sinceMs;
  }

  /** Counts the members, including this one, that have been connected without interruption since then. */
  connectedSince(members: readonly ClusterMember[], sinceMs: number): number {
    const { memberId } = this.#deps;
    return members.filter(({ id }) => id === memberId || this.isConnectedSince(id, sinceMs)).length;
  }

  /** The error for a request that began at `sinceMs` and timed out (EtcdServer.parseProposeCtxErr). */
  timeoutError(sinceMs: number): EtcdError {
    const { electionMs, cluster, memberId } = this.#deps;
    const lostMs = this.#leadElectedMs - 2 * electionMs;
    if (sinceMs > lostMs && sinceMs < this.#leadElectedMs) return errors.timeoutDueToLeaderFail();
    const lead = this.#deps.loop().lead;
    if (lead === 0n) return errors.timeout();
    const members = cluster.members();
    const isConnected =
      lead === memberId
        ? this.connectedSince(members, sinceMs) >= Math.trunc(members.length / 2) + 1
        : this.isConnectedSince(lead, sinceMs);
    return isConnected ? errors.timeout() : errors.timeoutDueToConnectionLost();
  }
}

/** Returns true if `next` acknowledges at least as much as `message`, to the same member. */
const isSuperseded = (message: Message, next: Message | undefined): boolean =>
  next !== undefined &&
  next.type === MessageType.MsgAppResp &&
  next.to === message.to &&
  next.term === message.term &&
  !message.reject &&
  !next.reject &&
  next.index >= message.index;
