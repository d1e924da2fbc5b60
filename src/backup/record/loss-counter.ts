// Keeps a running writer's count of losses up to date, restores their markers, and notes the copies that
// start next to it.
import { addLossRecords, type LossRecords, readLossRecords } from "../archive/data-loss.ts";
import { listHeads, runEndsOf } from "../archive/run-ends.ts";
import { timelineStartMs } from "../archive/names.ts";
import { lossesOf, startedBeside, type TimelineState } from "../loss-rules.ts";
import type { Beginning } from "./beginning.ts";
import type { Context } from "./context.ts";

/** How often the records are read while there is no loss. */
const quietMs = 60_000;
const knownCopiesMax = 256;

export class LossCounter {
  /**
   * The timelines that started next to this one, for the next manifest. The list has at most
   * `knownCopiesMax` entries after a recount, and changes only while a record names this timeline.
   */
  knownCopies: readonly string[] | undefined;
  readonly #context: Context;
  readonly #beginning: Beginning;
  /** When a recount last succeeded, including its writes, on the monotonic clock. */
  #recountedAtMs = -Infinity;

  constructor(context: Context, beginning: Beginning) {
    this.#context = context;
    this.#beginning = beginning;
    this.knownCopies = beginning.manifest.knownCopies;
  }

  /**
   * Updates `status.dataLosses` and `knownCopies` from the stored records, and writes the marker of each
   * counted loss that has none. It is due at every call while there is a loss, and otherwise once a minute.
   *
   * If a read fails, both values stay as they were. If a write fails, they are current, but a lost
   * timeline may lack its marker. In both cases the next call is due, and repeats all the work.
   */
  async recountAndMarkIfDue(): Promise<void> {
    const { archive, host, status } = this.#context;
    if (status.dataLosses === 0 && host.clock.nowMs() < this.#recountedAtMs + quietMs) return;
    const { clusterId } = this.#beginning.position;
    const records = await readLossRecords(archive);
    const marked = records.markers
      .filter((one) => one.clusterId === clusterId)
      .map((one) => one.timeline);
    const own = await this.#readOwnState(records, marked);
    this.knownCopies = own.knownCopies;
    const lost = lossesOf(own, clusterId, records);
    status.dataLosses = lost.length;
    // A cluster that has the lost writes removes their marker, but this one still lacks them.
    const unmarked = lost.filter((timeline) => !marked.includes(timeline));
    await addLossRecords(archive, {
      markers: unmarked.map((timeline) => ({ clusterId, timeline })),
    });
    this.#recountedAtMs = host.clock.nowMs();
  }

  /** Lists the storage only if a record names this timeline, because only then can it have a new copy. */
  async #readOwnState(records: LossRecords, marked: readonly string[]): Promise<TimelineState> {
    const { archive } = this.#context;
    const id = this.#beginning.run.timeline;
    const known = { id, knownCopies: this.knownCopies, recordsOwners: true };
    const isLacked = marked.includes(id) || records.facts.some(({ timeline }) => timeline === id);
    if (!isLacked) return known;
    const own = { ...known, ends: runEndsOf(await listHeads(archive, id)) };
    const copies = (await archive.store.call("folders"))
      .filter((other) => other !== id && timelineStartMs(other) !== undefined)
      .filter((other) => startedBeside(other, own, records));
    return { ...own, knownCopies: copies.toSorted().slice(-knownCopiesMax) };
  }
}
