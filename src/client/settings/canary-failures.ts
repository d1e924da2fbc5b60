// The canaries that have failed on this machine, until the cluster has them.
import {
  type CanaryFailure,
  canaryFailuresIn,
  canaryFailuresMax,
  encodeCanaryFailure,
} from "../../settings/index.ts";
import type { ReportClient } from "./client.ts";

export class CanaryFailures {
  /** Called when there is something to store. */
  onAdd = (): void => {};
  /** By the digest of their changes. */
  readonly #unstored = new Map<string, CanaryFailure>();
  /** A machine tries a refused canary again at every read, and stores only the first failure of each start. */
  #lastCanary: string | undefined;

  add(digest: string, failure: CanaryFailure): void {
    if (failure.canary === this.#lastCanary || this.#unstored.size >= canaryFailuresMax) return;
    this.#lastCanary = failure.canary;
    this.#unstored.set(digest, failure);
    this.onAdd();
  }

  /** @throws the client's error. What was not stored is kept for the next call. */
  async store(etcd: ReportClient, folder: string, signal: AbortSignal): Promise<void> {
    if (this.#unstored.size === 0) return;
    const prefix = canaryFailuresIn(folder);
    for (const [digest, failure] of this.#unstored) {
      await etcd.put(prefix + digest, encodeCanaryFailure(failure), { signal });
      if (this.#unstored.get(digest) === failure) this.#unstored.delete(digest);
    }
    const stored = await etcd.list({ prefix }, { keysOnly: true, signal }).all();
    const newestFirst = stored.toSorted((a, b) => b.modRevision - a.modRevision);
    for (const { key } of newestFirst.slice(canaryFailuresMax)) await etcd.delete(key, { signal });
  }
}
