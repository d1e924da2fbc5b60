// Remembers which snapshots a writer has stored or read back, and which are damaged. Pruning removes older
// snapshots only if it keeps an intact one, because they may otherwise be the only usable ones.
import type { Log } from "../../io/host/index.ts";
import { type Snapshot, snapshotName } from "../archive/names.ts";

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

  addReadBack(snapshot: Snapshot): void {
    this.#set(snapshot, "intact");
  }

  /** Notes that this writer has uploaded every part of the snapshot. */
  addStored(snapshot: Snapshot): void {
    this.#set(snapshot, "intact");
    this.needsReplacement = false;
  }

  reportDamage(log: Log, snapshot: Snapshot, error: Error): void {
    if (this.isDamaged(snapshot)) return;
    this.#set(snapshot, "damaged");
    this.needsReplacement = true;
    log.warn("backup found a damaged snapshot", { snapshot: snapshotName(snapshot), error });
  }

  #set(snapshot: Snapshot, result: "intact" | "damaged"): void {
    this.#results.set(snapshotName(snapshot), result);
    if (this.#results.size > resultsMax) this.#results.delete(this.#results.keys().next().value!);
  }
}
