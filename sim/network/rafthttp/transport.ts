// A member's real transport (io/rafthttp) over the simulated network of bytes.
import { silentLog } from "../../../src/io/host/index.ts";
import type { PeerRequest, PeerResponse } from "../../../src/io/http/index.ts";
import {
  type OutgoingSnapshot,
  type RaftPort,
  Transport,
  type TransportOptions,
} from "../../../src/io/rafthttp/index.ts";
import type { Snapshotter } from "../../../src/io/snap/index.ts";
import type { Message } from "../../../src/core/raft/index.ts";
import type { Booted } from "../../../src/server/member/index.ts";
import type { SimClock } from "../../member/clock.ts";
import type { Process } from "../../loop.ts";
import type { LinkedMember } from "../transport.ts";
import { Reports } from "./checks.ts";
import { SimPeerDialer } from "./dialer.ts";
import { ServerConnection } from "./listener.ts";
import type { ByteNetwork } from "./network.ts";

export interface TransportDeps {
  readonly member: LinkedMember;
  readonly process: Process;
  readonly clock: SimClock;
  readonly booted: Booted;
  /** Set only for members with a database file. */
  readonly snapshotter: Snapshotter | undefined;
  readonly port: RaftPort;
}

export interface ByteWorld {
  readonly network: ByteNetwork;
  readonly electionMs: number;
  /** Hooks that see each message before the transport sends it, and when the transport delivers it. */
  readonly sends: (from: LinkedMember, message: Message) => void;
  readonly brings: (to: LinkedMember, message: Message) => void;
  /** Sees each request first, as a proxy would. The connection is closed if it returns false. */
  readonly admits?: (request: PeerRequest, response: PeerResponse) => boolean;
}

/** Creates the transport for one start of a member. It listens and dials on the member's host. */
export function byteTransport(world: ByteWorld, deps: TransportDeps): Transport {
  const { network, electionMs } = world;
  const { member, process, clock, booted, snapshotter, port } = deps;
  const { name, index } = member;
  const reports = new Reports();
  const dialTimeoutMs = 1000 + electionMs;
  const dialer = new SimPeerDialer({
    network,
    hostIndex: index,
    process,
    clock,
    dialTimeoutMs,
    reports,
  });
  const { readTimeoutMs, writeTimeoutMs, postTimeoutMs, snapshotStallMs } = network.bytes;
  const transport = new ObservedTransport((message) => world.sends(member, message), {
    id: booted.id,
    clusterId: booted.clusterId,
    urls: [`http://${name}:2380`],
    raft: observedPort(port, reports, (message) => world.brings(member, message)),
    dialer,
    clock,
    log: silentLog,
    snapshots: { receiveDatabase: (at) => snapshotter!.receiveDatabase(at) },
    serverVersion: "3.7.0",
    limits: {
      readTimeoutMs,
      writeTimeoutMs,
      postTimeoutMs,
      snapshotStallMs,
      snapshotAnswerMs: 2 * snapshotStallMs,
    },
  });
  const handle = (request: PeerRequest, response: PeerResponse): void => {
    if (world.admits?.(request, response) ?? true) transport.handle(request, response);
    else response.abort();
  };
  const listener = { loop: network.loop, process, handle, reports };
  network.listen(name, index, process, (end) => void new ServerConnection(listener, end));
  return transport;
}

class ObservedTransport extends Transport {
  readonly #sends: (message: Message) => void;

  constructor(sends: (message: Message) => void, options: TransportOptions) {
    super(options);
    this.#sends = sends;
  }

  override send(messages: readonly Message[]): void {
    for (const message of messages) this.#sends(message);
    super.send(messages);
  }

  override sendSnapshot(snapshot: OutgoingSnapshot): void {
    this.#sends(snapshot.message);
    super.sendSnapshot(snapshot);
  }
}

function observedPort(
  port: RaftPort,
  reports: Reports,
  brings: (message: Message) => void,
): RaftPort {
  return {
    process: (message, settled) => {
      brings(message);
      port.process(message, settled);
    },
    isIdRemoved: (id) => port.isIdRemoved(id),
    reportUnreachable: (id) => {
      reports.unreachable++;
      port.reportUnreachable(id);
    },
    reportSnapshot: (id, outcome) => {
      reports.snapshots++;
      port.reportSnapshot(id, outcome);
    },
    localMemberRemoved: () => port.localMemberRemoved(),
    reportReconnected: (id) => port.reportReconnected?.(id),
    reportDown: (id) => port.reportDown?.(id),
  };
}
