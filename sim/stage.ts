// What faults and judges may use of the simulated world. They depend on this interface, not on `World`.
import type { Id64 } from "../src/base/index.ts";
import type { Clients } from "./load/clients.ts";
import type { Connections } from "./network/connections.ts";
import type { History } from "./judge/history.ts";
import type { Loop } from "./loop.ts";
import type { Joining, SimMember } from "./member/member.ts";
import type { Network } from "./network/network.ts";
import type { Oracle } from "./judge/oracle.ts";
import type { Plan } from "./plan.ts";
import type { RaftChecks } from "./judge/raft-checks.ts";
import type { Trace } from "./judge/trace.ts";
import type { WatchClient } from "./load/watch-client.ts";
import type { ByteChecks } from "./network/rafthttp/checks.ts";

export interface Stage {
  readonly plan: Plan;
  readonly loop: Loop;
  readonly trace: Trace;
  readonly checks: RaftChecks;
  readonly byteChecks: ByteChecks;
  readonly oracle: Oracle;
  readonly members: SimMember[];
  readonly network: Network;
  readonly connections: Connections;
  readonly clients: Clients;
  readonly history: History | undefined;
  readonly watchers: WatchClient[];
  readonly clusterId: Id64;
  readonly isHealed: boolean;
  finalClients: Clients | undefined;
  addMember(index: number, name: string, id: Id64, joining: Joining): SimMember;
  removeMember(member: SimMember): void;
  start(member: SimMember): void;
  crash(member: SimMember, options: { power: boolean; restartMs: number }): void;
  askProgress(watcher: WatchClient): void;
}
