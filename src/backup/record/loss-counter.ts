// Keeps a running writer's count of losses up to date, and notes the copies that start next to it.
import { addLossRecords, readLossRecords } from "../archive/data-loss.ts";
import { listHeads, runEndsOf } from "../archive/run-ends.ts";
import { timelineStartMs } from "../archive/names.ts";
import { lossesOf, startedBeside } from "../loss-rules.ts";
import type { Beginning } from "./beginning.ts";
import type { Context } from "./context.ts";

/** How often the records are read while there is no loss. */
const quietMs = 60_000;
const knownCopiesMax = 256;

export class LossCounter {
  /** For the next manifest. */
  knownCopies: readonly string[] | undefined;
  readonly #context: Context;
  readonly #beginning: Beginning;
  #readAtMs = -Infinity;

  constructor(context: Context, beginning: Beginning) {
    this.#context = context;
    this.#beginning = beginning;
    this.knownCopies = beginning.manifest.knownCopies;
  }

  async refreshIfDue(): Promise<void> {
    const { archive, host, status } = this.#context;
    if (status.dataLosses === 0 && host.clock.nowMs() < this.#readAtMs + quietMs) return;
    const { run, position, existingIds } = this.#beginning;
    const { clusterId } = position;
    const id = run.timeline;
    const records = await readLossRecords(archive);
    const marked = records.markers
      .filter((one) => one.clusterId === clusterId)
      .map((one) => one.timeline);
    const isLacked = marked.includes(id) || records.facts.some(({ timeline }) => timeline === id);
    const ends = isLacked ? runEndsOf(await listHeads(archive, id)) : [];
    const own = { id, ends, knownCopies: this.knownCopies, recordsOwners: true };
    if (isLacked) {
      // A copy that runs release 0.7 stores no fact, but this writer sees its marker and its timeline appear.
      const hasAppeared = (other: string): boolean =>
        marked.includes(id) && !existingIds.includes(other);
      const copies = (await archive.store.call("folders"))
        .filter((other) => other !== id && timelineStartMs(other) !== undefined)
        .filter((other) => startedBeside(other, own, records) || hasAppeared(other));
      own.knownCopies = copies.toSorted().slice(-knownCopiesMax);
      this.knownCopies = own.knownCopies;
    }
    const lost = lossesOf(own, clusterId, records);
    status.dataLosses = lost.length;
    // A cluster that has the lost writes removes their marker, but this one still lacks them.
    const unmarked = lost.filter((timeline) => !marked.includes(timeline));
    await addLossRecords(archive, {
      markers: unmarked.map((timeline) => ({ clusterId, timeline })),
    });
    this.#readAtMs = host.clock.nowMs();
  }
}
