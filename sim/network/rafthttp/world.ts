// Connects a member's byte-stream transport to the world's checks of sent and received messages.

import type { PeerTransport } from "../../../src/server/member/index.ts";
import { ByteNetwork } from "./network.ts";
import { byteTransport, type TransportDeps } from "./transport.ts";
import { messageText } from "../../judge/trace.ts";
import type { Stage } from "../../stage.ts";

export function connectByBytes(world: Stage, transportDeps: TransportDeps): PeerTransport {
  const { network, byteChecks, checks, plan, trace, loop } = world;
  if (!(network instanceof ByteNetwork)) throw new Error("the plan has bytes");
  return byteTransport(
    {
      network,
      electionMs: plan.cluster.electionMs,
      sends: (from, message) => {
        network.counts.sent++;
        checks.sends(from.witness, message);
        byteChecks.sends(message);
      },
      brings: (to, message) => {
        network.counts.delivered++;
        byteChecks.brings(message);
        const from = world.members.find(({ id }) => id === message.from)?.index;
        const toJSON = (): string => `from m${from} ${messageText(message)}`;
        trace.line(loop.nowUs, to.name, "message", { toJSON });
      },
    },
    transportDeps,
  );
}
