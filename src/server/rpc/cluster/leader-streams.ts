import { errors } from "../../../core/errors/index.ts";
import type { ServerCall } from "../../../io/grpc/index.ts";
import type { EtcdMember } from "../../member/index.ts";

export const requiresLeader = (call: ServerCall): boolean =>
  call.metadata.get("hasleader") === "true";

/** The open streams whose callers asked to be cut off when there is no leader. */
export class LeaderStreams {
  readonly #calls = new Set<ServerCall>();

  add(call: ServerCall): void {
    if (requiresLeader(call)) this.#calls.add(call);
  }

  remove(call: ServerCall): void {
    this.#calls.delete(call);
  }

  /** Ends them all with "no leader". Each handler cleans up as if its client had left. */
  endAll(): void {
    const calls = [...this.#calls];
    this.#calls.clear();
    for (const call of calls) {
      call.end(errors.noLeader());
      call.onCancel?.("reset");
    }
  }
}

// Ends the streams that require a leader after a while without one (monitorLeader in
// api/v3rpc/interceptor.go). It waits because reopening a stream costs more than refusing a new one.
/** Consecutive checks without a leader, one election timeout apart. */
const checksMax = 3;

export function monitorLeader(
  member: Pick<EtcdMember, "loop" | "options">,
  services: { endStreamsRequiringLeader(): void },
): () => void {
  const { loop, options } = member;
  let checks = 0;
  return loop.ticker.every(options.electionMs, () => {
    checks = loop.lead === 0n ? checks + 1 : 0;
    if (checks >= checksMax) services.endStreamsRequiringLeader();
  });
}
