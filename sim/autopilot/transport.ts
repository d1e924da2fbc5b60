// A transport that dials addresses, as rafthttp does. A member that has moved gets nothing at its old one.
import { encodeUtf8, type Id64, type RandomSource } from "../../src/base/index.ts";
import type { Message } from "../../src/core/raft/index.ts";
import type { Clock } from "../../src/io/host/index.ts";
import type {
  AskPeer,
  OutgoingSnapshot,
  PeerAnswer,
  RaftPort,
} from "../../src/io/rafthttp/index.ts";
import type { Snapshotter } from "../../src/io/snap/index.ts";
import type { Autopilot } from "../../src/server/extensions/autopilot/index.ts";
import type { EtcdMember, PeerTransport } from "../../src/server/member/index.ts";
import type { Process } from "../loop.ts";
import type { Network } from "../network/network.ts";
import { Reception } from "../network/transport.ts";

/** The parts of one start of a process. */
export interface Life {
  readonly process: Process;
  readonly clock: Clock;
  autopilot?: Autopilot;
  server?: EtcdMember;
  transport?: AddressTransport;
  snapshotter?: Snapshotter;
}

export interface Station {
  readonly index: number;
  readonly url: string;
  /** Its hosts file maps its own name to loopback, so it reaches itself at `url`, whoever else has that name. */
  readonly resolvesItself: boolean;
  readonly life: Life | undefined;
}

export interface Wires {
  readonly network: Network;
  readonly random: RandomSource;
  readonly copies: readonly Station[];
  /** Returns the running process that listens on this URL. */
  at(url: string): Station | undefined;
}

const snapshotTimeoutMs = 5000;
const originOf = (url: string): string => /^http:\/\/[^/?]*/.exec(url)![0];

/** Whether the receiver's autopilot lets the sender's Raft requests through. Both members run. */
const admits = (receiver: Station, { url, life }: Station): boolean =>
  receiver.life!.autopilot!.admits({
    id: life!.server!.memberId,
    peerUrls: [url],
    runId: life!.autopilot!.runId,
  });

/** Sends the autopilot's polls over the simulated network. */
export const askerOf =
  (wires: Wires, from: Station, { clock, process }: Life): AskPeer =>
  ({ url, headers = {}, timeoutMs }, done) => {
    let isOver = false;
    const finish = (answer: PeerAnswer | Error): void => {
      if (!isOver && !process.isDead) done(answer);
      isOver = true;
    };
    const refused = (): void => finish(new Error("connection refused"));
    const isLoopback = from.resolvesItself && originOf(url) === from.url;
    const to = isLoopback ? from : wires.at(originOf(url));
    clock.after(to === undefined ? 1 : timeoutMs, refused);
    const answer = (): void => {
      const { autopilot, process: sender } = to!.life!;
      const text = autopilot!.answer({ header: (name) => headers[name] ?? "" });
      const arrive = (): void => finish({ status: 200, header: () => "", body: encodeUtf8(text) });
      wires.network.carry({ from: to!.index, to: from.index, sender }, arrive, () => {});
    };
    if (to)
      wires.network.carry({ from: from.index, to: to.index, sender: process }, answer, () => {});
    return () => {
      isOver = true;
    };
  };

export class AddressTransport implements PeerTransport {
  readonly #wires: Wires;
  readonly #own: Station;
  readonly #life: Life;
  readonly #port: RaftPort;
  readonly #peers = new Map<Id64, string>();
  /** Members that are known only from their requests. */
  readonly #remotes = new Map<Id64, string>();

  constructor(wires: Wires, own: Station, port: RaftPort) {
    this.#wires = wires;
    this.#own = own;
    this.#life = own.life!;
    this.#port = port;
  }

  send(messages: readonly Message[]): void {
    for (const message of messages) {
      const copy = this.#copyWithStream(message.to);
      if (copy !== undefined) {
        this.#wires.network.send(this.#own.index, copy.index, message);
        continue;
      }
      const to = this.#dial(message.to);
      if (to === undefined) continue;
      const { autopilot, server, transport } = to.life!;
      autopilot!.noteCaller(this.#own.url);
      if (server?.memberId !== message.to || !admits(to, this.#own)) continue;
      transport!.addRemote(message.from, [this.#own.url]);
      if (server.cluster.isRemoved(message.from)) this.#port.localMemberRemoved();
      else this.#wires.network.send(this.#own.index, to.index, message);
    }
  }

  sendSnapshot({ message, source }: OutgoingSnapshot): void {
    const { clock, process } = this.#life;
    const bytes = new Uint8Array(source.size);
    source.readInto(bytes, 0, bytes.length, 0);
    let isOver = false;
    const finish = (error: Error | undefined): void => {
      if (isOver) return;
      isOver = true;
      source.close(error);
      this.#port.reportSnapshot(message.to, error === undefined ? "finished" : "failed");
    };
    clock.after(snapshotTimeoutMs, () => finish(new Error("the connection broke")));
    const to = this.#dial(message.to);
    if (to?.life!.server?.memberId !== message.to || !admits(to, this.#own)) return;
    const { snapshotter, server } = to.life!;
    const arrive = (): void =>
      new Reception(message, snapshotter!, server!.peers!).add(bytes, true, (error) => {
        clock.after(1, () => finish(error));
      });
    const link = { from: this.#own.index, to: to.index, sender: process };
    this.#wires.network.carry(link, arrive, () => {});
  }

  addPeer(id: Id64, [url]: readonly string[]): void {
    if (!this.#peers.has(id)) this.#peers.set(id, url!);
  }
  addRemote(id: Id64, [url]: readonly string[]): void {
    if (!this.#remotes.has(id)) this.#remotes.set(id, url!);
  }
  updatePeer(id: Id64, [url]: readonly string[]): void {
    if (this.#peers.has(id)) this.#peers.set(id, url!);
  }
  removePeer(id: Id64): void {
    this.#peers.delete(id);
  }
  removeAllPeers(): void {
    this.#peers.clear();
  }

  activeSinceMs(id: Id64): number | undefined {
    return this.#dial(id)?.life!.server?.memberId === id ? 0 : undefined;
  }
  activePeers(): number {
    return [...this.#peers.keys()].filter((id) => this.activeSinceMs(id) !== undefined).length;
  }
  stop(): void {}

  /**
   * In rafthttp, a member sends on the stream that its peer has dialed last. A copy and its original take
   * that stream from each other, so each gets about half of the messages.
   */
  #copyWithStream(id: Id64): Station | undefined {
    const { copies, random } = this.#wires;
    const copy = copies.find(
      (one) =>
        one.life?.server?.memberId === id &&
        one.life.transport!.#dial(this.#life.server!.memberId) === this.#own &&
        admits(this.#own, one),
    );
    return copy !== undefined && random.below(2) === 0 ? copy : undefined;
  }

  #dial(id: Id64): Station | undefined {
    const url = this.#peers.get(id) ?? this.#remotes.get(id);
    const to = url === undefined ? undefined : this.#wires.at(originOf(url));
    return to && !this.#wires.network.isBlocked(this.#own.index, to.index) ? to : undefined;
  }
}
