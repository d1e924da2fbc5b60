import type { CallUsage, ServerCall } from "../../../io/grpc/index.ts";

/** Counts the watchers of one stream, and their events, each under its own key prefix. */
export class WatcherAccounts {
  readonly #call: ServerCall;
  readonly #byWatcher = new Map<number, CallUsage>();
  /** Some watcher counts under another account than the call, to which the transport adds all bytes. */
  #isMixed = false;

  constructor(call: ServerCall) {
    this.#call = call;
  }

  add(watchId: number, usage: CallUsage): void {
    const call = this.#call;
    // Unread bytes must be taken from the account that they were added to.
    if (this.#byWatcher.size === 0 && call.bufferedBytes === 0) call.usage = usage;
    if (usage !== call.usage) this.#isMixed = true;
    this.#byWatcher.set(watchId, usage);
    usage.watchers++;
  }

  remove(watchId: number): void {
    const usage = this.#byWatcher.get(watchId);
    if (usage !== undefined) usage.watchers--;
    this.#byWatcher.delete(watchId);
  }

  clear(): void {
    for (const watchId of this.#byWatcher.keys()) this.remove(watchId);
  }

  countEvents(watchId: number, bytes: number): void {
    if (!this.#isMixed) return;
    const [own, shared] = [this.#byWatcher.get(watchId), this.#call.usage];
    if (own !== undefined) own.sentBytes += bytes;
    if (own !== undefined && shared !== undefined) shared.sentBytes -= bytes;
  }
}
