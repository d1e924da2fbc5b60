// Detects the loss of a timeline that has another cluster ID. A new bootstrap can change the ID, because
// the autopilot picks a new one each time and because new addresses also give one.
import type { Mark } from "../archive/batch.ts";
import type { LossRecords } from "../archive/data-loss.ts";
import { knownCopiesIn } from "../archive/manifest.ts";
import { runEndsOf } from "../archive/run-ends.ts";
import type { Timeline } from "../archive/timeline.ts";
import { isBeingWritten } from "../inspect.ts";
import { lossesOf, type TimelineState } from "../loss-rules.ts";
import { unlessLocked } from "./compare-timeline.ts";
import {
  beginsDifferently,
  compareAcrossIds,
  liveMarkOf,
  type Stored,
  type Verdict,
} from "./comparison.ts";
import type { Context } from "./context.ts";
import type { Members } from "./source.ts";

export const stateOf = ({ id, heads }: Timeline): TimelineState => ({ id, ends: runEndsOf(heads) });

/** The timeline whose place a cluster has taken without a proven restore. */
export interface Predecessor extends Stored {
  /** False if the cluster may have its writes, because an application or a restore has repeated them. */
  readonly isLost: boolean;
}

const hasKeys = (timeline: Timeline): boolean => (timeline.newestRestorable()?.revision ?? 1) > 1;

/** The last written timelines that hold keys under another cluster ID. */
export class Predecessors {
  readonly #context: Context;
  readonly #own: Members;
  #last: Stored | undefined;
  /** The last one that shares a member name with this cluster. */
  #namesake: Stored | undefined;
  /** The last one that also shares a peer URL, which a copy on other machines would not. */
  #sameAddress: Stored | undefined;
  /** The last one that shares a member name and is ahead of this cluster. */
  #ahead: Stored | undefined;

  constructor(context: Context, own: Members) {
    this.#context = context;
    this.#own = own;
  }

  get isEmpty(): boolean {
    return this.#last === undefined;
  }

  /** Call this for the last written timeline first. */
  add(stored: Stored, live: Mark): void {
    const { timeline, manifest } = stored;
    const { members } = this.#own;
    if (!hasKeys(timeline)) return;
    this.#last ??= stored;
    // One shared name is enough: members change, and the manifest is only updated at the next review.
    if (manifest?.members.some((name) => members.includes(name)) !== true) return;
    if (this.#hasOwnAddress(stored)) this.#sameAddress ??= stored;
    this.#namesake ??= stored;
    if (timeline.newest.revision > live.revision) this.#ahead ??= stored;
  }

  #hasOwnAddress({ manifest }: Stored): boolean {
    return manifest?.peerUrls?.some((url) => this.#own.peerUrls.includes(url)) === true;
  }

  /** `newest` is the timeline that the cluster matches, or else the last written one with its ID. */
  async find(
    newest: (Omit<Stored, "marks"> & { verdict: Verdict }) | undefined,
  ): Promise<Predecessor | undefined> {
    if (newest === undefined) return await this.#ofNewCluster();
    // Restored members get another cluster ID, and return to the original ID when they start on empty disks.
    const { timeline, manifest, verdict } = newest;
    const ahead = this.#ahead && { ...this.#ahead, isLost: true };
    if (verdict.is === "different") return ahead;
    const isNeighbour = manifest?.beside?.some((id) => id === ahead?.timeline.id) === true;
    return timeline.newest.revision === 1 && !isNeighbour ? ahead : undefined;
  }

  /** A cluster that was bootstrapped instead of restored has lost its predecessor's data. */
  async #ofNewCluster(): Promise<Predecessor | undefined> {
    const context = this.#context;
    const stored = this.#sameAddress ?? this.#namesake ?? this.#last;
    if (stored === undefined) return undefined;
    const { timeline, manifest } = stored;
    const written = { lastWriteMs: timeline.lastWrite.timeMs, intervalMs: manifest?.intervalMs };
    // An unrelated cluster, with other member names, may be using the same backup storage.
    if (this.#namesake === undefined && isBeingWritten(written, context.host.clock.wallMs()))
      return undefined;
    const live = await liveMarkOf(context);
    // Every revision after the first takes a Raft entry, so only a restored cluster has more of them.
    // A new cluster also needs an entry for each member, one for its election, and one to publish a name.
    const otherEntries = this.#own.members.length + 2;
    if (live.revision - 1 > live.raftIndex! - otherEntries) return undefined;
    const differs = async (): Promise<boolean> =>
      (await compareAcrossIds(context, stored, live)).is === "different" ||
      (await beginsDifferently(context, timeline));
    return { ...stored, isLost: (await unlessLocked(context, timeline, differs())) ?? true };
  }
}

/** Returns the timelines for which the predecessor's cluster has an alarm. */
export function alarmsOf({ timeline, manifest, marks }: Stored, records: LossRecords): string[] {
  const state = { ...stateOf(timeline), recordsOwners: manifest?.recordsOwners };
  const knownCopies = knownCopiesIn(manifest, timeline);
  return lossesOf({ ...state, knownCopies }, marks.at(-1)!.clusterId, records);
}
