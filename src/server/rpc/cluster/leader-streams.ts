import { errors } from "../../../core/errors/index.ts";
import type { ServerCall } from "../../../io/grpc/index.ts";

export const requiresLeader = (call: ServerCall): boolean =>
  call.metadata.get("hasleader") === "true";

/** The open streams whose clients asked for them to be cancelled when there is no leader. */
export class LeaderStreams {
  readonly #calls = new Set<ServerCall>();

  add(call: ServerCall): void {
    if (requiresLeader(call)) this.#calls.add(call);
  }

  remove(call: ServerCall): void {
    this.#calls.delete(call);
  }

  /** Fails all the streams with "no leader". Each handler cleans up as if its client had left. */
  endAll(): void {
    const calls = [...this.#calls];
    this.#calls.clear();
    for (const call of calls) call.fail(errors.noLeader());
  }
}
