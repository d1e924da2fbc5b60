import type { ServerCall } from "../../io/grpc/index.ts";

/** A light client's write waits in the log behind at most this much. */
const proposalsMax = 256;
const bytesMax = 1024 * 1024;
/** Shorter requests cannot add up to `bytesMax`. */
const countedBytes = bytesMax / proposalsMax;

/** The writes that heavy clients may have proposed and not yet answered, under contention. */
export class WriteWindow {
  readonly #pendingProposals: () => number;
  readonly #isNearBacklog: () => boolean;
  #long: { readonly call: Pick<ServerCall, "ended">; readonly bytes: number }[] = [];
  #bytes = 0;

  /** While `isNearBacklog`, the database's remaining room is kept for light clients. */
  constructor(pendingProposals: () => number, isNearBacklog: () => boolean) {
    this.#isNearBacklog = isNearBacklog;
    this.#pendingProposals = pendingProposals;
  }

  get isFull(): boolean {
    const pending = this.#pendingProposals();
    if (pending >= proposalsMax || this.#isNearBacklog()) return true;
    if (this.#bytes < bytesMax) return false;
    // Without a proposal, whatever is left are transactions that only read.
    this.#long = pending === 0 ? [] : this.#long.filter(({ call }) => !call.ended);
    this.#bytes = this.#long.reduce((sum, { bytes }) => sum + bytes, 0);
    return this.#bytes >= bytesMax;
  }

  add(call: Pick<ServerCall, "ended">, bytes: number): void {
    if (bytes < countedBytes) return;
    this.#long.push({ call, bytes });
    this.#bytes += bytes;
  }
}
