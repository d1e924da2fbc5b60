// The network between the members. It applies their faults and records each message of the real transport.
import { enumName, hexOf, seededRandom } from "../../base/index.ts";
import { type Message, MessageType } from "../../core/raft/index.ts";
import type { PeerRequest, PeerResponse } from "../../io/http/index.ts";
import type { Transport } from "../../io/rafthttp/index.ts";
import {
  ByteNetwork,
  byteTransport,
  type Loop,
  type Plan,
  seedFor,
  type SimMember,
  type TransportDeps,
} from "../../../sim/index.ts";
import type { Fault } from "./actions.ts";
import { entriesText } from "./notes.ts";
import type { Flight, Recording } from "./recording.ts";
import { bytesPlan, electionMs, linkMs, slowLinkMs } from "./settings.ts";

interface LinksScope {
  readonly plan: Plan;
  readonly loop: Loop;
  readonly members: readonly SimMember[];
  readonly recording: Recording;
  readonly has: (member: number, fault: Fault) => boolean;
}

const streamPath = /^\/raft\/stream\/\w+\/(\w+)$/;

export class Links {
  readonly network: ByteNetwork;
  readonly #scope: LinksScope;
  readonly #transports: Transport[] = [];
  /** Messages that have not arrived, by content. */
  readonly #underWay = new Map<string, Flight[]>();
  readonly #streams = new Map<string, { ends: readonly number[]; abort: () => void }>();

  constructor(scope: LinksScope) {
    const { plan, loop, members } = scope;
    const random = seededRandom(seedFor(plan.seed, "network"));
    this.#scope = scope;
    this.network = new ByteNetwork(loop, random, plan.network, members, bytesPlan);
  }

  /** Creates the transport each time a member starts. */
  connect(transportDeps: TransportDeps): Transport {
    const { index } = transportDeps.member;
    return (this.#transports[index] = byteTransport(
      {
        network: this.network,
        electionMs,
        sends: (_from, message) => this.#sent(index, message),
        brings: (_to, message) => this.#arrived(message),
        admits: (request, response) => this.#admits(transportDeps, request, response),
      },
      transportDeps,
    ));
  }

  /** Makes the network match the members' faults. */
  applyFaults(): void {
    const { members, has } = this.#scope;
    for (const from of members.keys()) {
      for (const to of members.keys()) {
        this.network.unblock(from, to);
        if (has(from, "partitioned") !== has(to, "partitioned")) this.network.block(from, to);
        this.network.slow(from, to, (this.#delayMs(from, to) - linkMs) * 1000);
      }
    }
    this.#blockFlights();
    for (const [name, { ends, abort }] of this.#streams) {
      if (!ends.some((end) => has(end, "streamless"))) continue;
      this.#streams.delete(name);
      abort();
    }
  }

  /** One bit for each member to which this one has a stream. */
  streamsOf(member: number): number {
    let bits = 0;
    for (const { id, index } of this.#scope.members) {
      const channel = this.#transports[member]?.channelOf(id, MessageType.MsgHeartbeat);
      if (channel === "message") bits |= 1 << index;
    }
    return bits;
  }

  /** A fault also stops the messages that are already on its links. */
  #blockFlights(): void {
    const nowMs = this.#scope.loop.nowUs / 1000;
    for (const flight of this.#scope.recording.sentBetween(nowMs - slowLinkMs, nowMs)) {
      const { from, to, arrivedMs } = flight;
      if (from === "client" || to === "client" || arrivedMs !== undefined) continue;
      if (!this.network.isOpen(from, to)) flight.blockedMs ??= nowMs;
    }
  }

  #admits(
    { member, clock }: TransportDeps,
    { path }: PeerRequest,
    response: PeerResponse,
  ): boolean {
    const reader = streamPath.exec(path)?.[1];
    if (reader === undefined) return true;
    const ends = [member.index, this.#indexOf(BigInt(`0x${reader}`))];
    if (ends.some((end) => this.#scope.has(end, "streamless"))) return false;
    const abort = (): void => clock.later(() => response.abort());
    this.#streams.set(member.name + path, { ends, abort });
    return true;
  }

  #sent(from: number, message: Message): void {
    const { loop, recording } = this.#scope;
    const to = this.#indexOf(message.to);
    if (to < 0) return;
    const { type } = message;
    const isSnapshot = type === MessageType.MsgSnap;
    const flight: Flight = {
      atMs: loop.nowUs / 1000,
      from,
      to,
      channel: isSnapshot ? "snapshot" : this.#transports[from]!.channelOf(message.to, type),
      type: enumName(MessageType, type),
      label: labelOf(message),
      delayMs: this.#delayMs(from, to),
    };
    if (!this.network.isOpen(from, to)) flight.blockedMs = flight.atMs;
    recording.flights.push(flight);
    const key = keyOf(message);
    const alike = this.#underWay.get(key);
    if (alike === undefined) this.#underWay.set(key, [flight]);
    else alike.push(flight);
  }

  /** Heartbeats look alike, so an arrival is matched to the newest one that could have arrived. */
  #arrived(message: Message): void {
    const nowMs = this.#scope.loop.nowUs / 1000;
    const alike = this.#underWay.get(keyOf(message)) ?? [];
    const at = alike.findLastIndex(({ atMs, delayMs }) => atMs + delayMs <= nowMs);
    const [flight] = alike.splice(Math.max(at, 0), 1);
    if (flight !== undefined) flight.arrivedMs = nowMs;
  }

  #delayMs(from: number, to: number): number {
    const { has } = this.#scope;
    return has(from, "slow") || has(to, "slow") ? slowLinkMs : linkMs;
  }

  #indexOf(id: bigint): number {
    return this.#scope.members.findIndex((member) => member.id === id);
  }
}

const keyOf = ({ from, to, type, term, index, commit, entries, context }: Message): string =>
  [from, to, type, term, index, commit, entries.length, hexOf(context)].join();

const labels: Readonly<Record<number, (message: Message) => string>> = {
  [MessageType.MsgApp]: ({ index, entries, commit }) =>
    entries.length === 0 ? `commit ${commit}` : entriesText(index + 1, index + entries.length),
  [MessageType.MsgAppResp]: ({ index, reject }) => `${reject ? "lack" : "have"} ${index}`,
  [MessageType.MsgProp]: () => "proposal",
  [MessageType.MsgPreVote]: () => "pre-vote?",
  [MessageType.MsgPreVoteResp]: ({ reject }) => (reject ? "no" : "yes"),
  [MessageType.MsgVote]: () => "vote?",
  [MessageType.MsgVoteResp]: ({ reject }) => (reject ? "no" : "yes"),
  [MessageType.MsgSnap]: () => "snapshot",
  [MessageType.MsgReadIndex]: () => "read index?",
  [MessageType.MsgReadIndexResp]: ({ index }) => `read at ${index}`,
  [MessageType.MsgTransferLeader]: () => "hand over",
  [MessageType.MsgTimeoutNow]: () => "campaign now",
};

/** Heartbeats and their responses have no label. */
const labelOf = (message: Message): string => labels[message.type]?.(message) ?? "";
