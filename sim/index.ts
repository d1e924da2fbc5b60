// sim: what the playground takes from the simulator. Members run on a simulated clock, disk and network.
export { SimCall } from "./client/call.ts";
export { RaftChecks } from "./judge/raft-checks.ts";
export { callMember } from "./load/calls.ts";
export type { Request } from "./load/request.ts";
export { Loop, runEvent } from "./loop.ts";
export { founderOf, type MemberScope, SimMember } from "./member/member.ts";
export { ByteNetwork } from "./network/rafthttp/network.ts";
export { byteTransport, type TransportDeps } from "./network/rafthttp/transport.ts";
export { type BytesPlan, faultlessNetwork, type Plan, seedFor } from "./plan.ts";
