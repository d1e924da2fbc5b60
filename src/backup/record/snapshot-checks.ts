// Remembers which snapshots a writer has stored or read back, and which are damaged. Pruning removes older
// snapshots only if it keeps an intact one, because they may otherwise be the only usable ones.
import { DamagedObjectError, KeyError } from "../archive/envelope.ts";
import { partNames, type Snapshot, snapshotName } from "../archive/names.ts";
import type { Context } from "./context.ts";
import { yieldToClients } from "./download.ts";

/** Beyond this many, the oldest result is forgotten, and that snapshot would be read again. */
const resultsMax = 1000;

export class SnapshotChecks {
  /** True if damage was found, and no snapshot has been stored since. */
  needsReplacement = false;
  readonly #results = new Map<string, "intact" | "damaged">();

  isIntact(snapshot: Snapshot): boolean {
    return this.#results.get(snapshotName(snapshot)) === "intact";
  }

  isDamaged(snapshot: Snapshot): boolean {
    return this.#results.get(snapshotName(snapshot)) === "damaged";
  }

  /** Notes that this writer has uploaded every part of the snapshot. */
  addStored(snapshot: Snapshot): void {
    this.#set(snapshot, "intact");
    this.needsReplacement = false;
  }

  reportDamage({ log }: Context, snapshot: Snapshot, error: DamagedObjectError): void {
    if (this.isDamaged(snapshot)) return;
    this.#set(snapshot, "damaged");
    this.needsReplacement = true;
    log.warn("backup found a damaged snapshot", { snapshot: snapshotName(snapshot), error });
  }

  /** Returns the first intact snapshot. It reads only those about which nothing is known yet. */
  async firstIntact(
    context: Context,
    snapshots: readonly Snapshot[],
  ): Promise<Snapshot | undefined> {
    for (const snapshot of snapshots) {
      if (!this.#results.has(snapshotName(snapshot))) await this.#readBack(context, snapshot);
      if (this.isIntact(snapshot)) return snapshot;
    }
    return undefined;
  }

  async #readBack(context: Context, snapshot: Snapshot): Promise<void> {
    const { archive, signal } = context;
    try {
      // Another writer may have removed it since the listing, which is not damage.
      if ((await archive.find(snapshotName(snapshot))) === undefined) return;
      for (const name of partNames(snapshot)) {
        signal?.throwIfAborted();
        await yieldToClients(context, (await archive.read(name)).length);
      }
      this.#set(snapshot, "intact");
    } catch (error) {
      if (error instanceof DamagedObjectError) this.reportDamage(context, snapshot, error);
      else if (!(error instanceof KeyError)) throw error;
    }
  }

  #set(snapshot: Snapshot, result: "intact" | "damaged"): void {
    this.#results.set(snapshotName(snapshot), result);
    if (this.#results.size > resultsMax) this.#results.delete(this.#results.keys().next().value!);
  }
}
