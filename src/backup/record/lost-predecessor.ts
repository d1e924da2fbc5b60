// Detects the loss of a timeline that has another cluster ID. A new bootstrap can change the ID, because
// the autopilot picks a new one each time and because new addresses also give one.
import type { Mark } from "../archive/batch.ts";
import type { LossRecords } from "../archive/data-loss.ts";
import { runEndsOf } from "../archive/run-ends.ts";
import type { Timeline } from "../archive/timeline.ts";
import { isBeingWritten } from "../inspect.ts";
import { isAcknowledged, isReplaced, type TimelineState } from "../loss-rules.ts";
import {
  compareChanges,
  compareHash,
  type Comparison,
  liveMarkOf,
  type Stored,
  type Verdict,
} from "./comparison.ts";
import type { Context } from "./context.ts";
import type { Members } from "./source.ts";

export const stateOf = ({ id, heads }: Timeline): TimelineState => ({ id, ends: runEndsOf(heads) });

const hasKeys = (timeline: Timeline): boolean => (timeline.newestRestorable()?.revision ?? 1) > 1;

/** The last written timelines that hold keys under another cluster ID. */
export class Predecessors {
  readonly #context: Context;
  readonly #own: Members;
  readonly #records: LossRecords;
  /** Those that no other timeline has replaced, including empty ones. */
  readonly #current: Stored[] = [];
  #last: Stored | undefined;
  /** The last one that shares a member name with this cluster. */
  #namesake: Stored | undefined;
  /** The last one that also shares a peer URL, which a copy on other machines would not. */
  #sameAddress: Stored | undefined;
  /** The last one that shares a member name and is ahead of this cluster. */
  #ahead: Timeline | undefined;

  constructor(context: Context, own: Members, records: LossRecords) {
    this.#records = records;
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
    if (!isReplaced(stateOf(timeline), this.#records)) this.#current.push(stored);
    if (!hasKeys(timeline)) return;
    this.#last ??= stored;
    // One shared name is enough: members change, and the manifest is only updated at the next review.
    if (manifest?.members.some((name) => members.includes(name)) !== true) return;
    if (this.#hasOwnAddress(stored)) this.#sameAddress ??= stored;
    this.#namesake ??= stored;
    if (timeline.newest.revision > live.revision) this.#ahead ??= timeline;
  }

  /** The timelines whose place a cluster with a new ID takes. */
  get atOwnAddress(): TimelineState[] {
    return this.#current
      .filter((one) => this.#hasOwnAddress(one))
      .map(({ timeline }) => stateOf(timeline));
  }

  /**
   * Returns what else a bootstrapped cluster has lost. Its predecessor was chosen by timestamps, so it may
   * be a copy's timeline.
   */
  get rivals(): Timeline[] {
    const records = this.#records;
    const chosen = this.#chosen;
    const clusterId = chosen?.manifest?.mark.clusterId;
    const isLost = (stored: Stored): boolean => {
      const { timeline, manifest } = stored;
      if (
        records.markers.some((one) => one.timeline === timeline.id && one.clusterId === clusterId)
      )
        return true;
      if (manifest?.mark.clusterId !== clusterId && !this.#hasOwnAddress(stored)) return false;
      // Releases up to 0.7 left no trace of a gap, a restore or an acknowledgement.
      if (manifest?.recordsOwners !== true)
        return manifest?.knownCopies?.includes(chosen!.timeline.id) === true;
      return !isAcknowledged(
        { ...stateOf(timeline), knownCopies: manifest.knownCopies },
        undefined,
        records,
      );
    };
    return this.#current
      .filter((one) => one !== chosen && hasKeys(one.timeline) && isLost(one))
      .map(({ timeline }) => timeline);
  }

  get #chosen(): Stored | undefined {
    return this.#sameAddress ?? this.#namesake ?? this.#last;
  }

  #hasOwnAddress({ manifest }: Stored): boolean {
    return manifest?.peerUrls?.some((url) => this.#own.peerUrls.includes(url)) === true;
  }

  /** `newest` is the timeline that the cluster matches, or else the last written one with its ID. */
  async findLost(
    newest: (Omit<Stored, "marks"> & { verdict: Verdict }) | undefined,
  ): Promise<Timeline | undefined> {
    if (newest === undefined) return await this.#lostByNewCluster();
    // Restored members get another cluster ID, and return to the original ID when they start on empty disks.
    const { timeline, manifest, verdict } = newest;
    if (verdict.is === "different") return this.#ahead;
    const isNeighbour = manifest?.beside?.some((id) => id === this.#ahead?.id) === true;
    return timeline.newest.revision === 1 && !isNeighbour ? this.#ahead : undefined;
  }

  /** A cluster that was bootstrapped instead of restored has lost its predecessor's data. */
  async #lostByNewCluster(): Promise<Timeline | undefined> {
    const context = this.#context;
    const stored = this.#chosen;
    if (stored === undefined) return undefined;
    const { timeline, manifest } = stored;
    const written = { lastWriteMs: timeline.lastWrite.timeMs, intervalMs: manifest?.intervalMs };
    // An unrelated cluster, with other member names, may be using the same backup storage.
    if (this.#namesake === undefined && isBeingWritten(written, context.host.clock.wallMs()))
      return undefined;
    const live = await liveMarkOf(context);
    // Every revision takes a Raft entry, so only a restored cluster has more revisions than entries.
    if (live.revision > live.raftIndex!) return undefined;
    const origin = await compareOrigin(context, stored, live);
    const isBehind = timeline.newest.revision > live.revision;
    return origin === "different" || (origin === "unknown" && isBehind) ? timeline : undefined;
  }
}

/**
 * Compares the cluster with the oldest stored data. A cluster shares that data with every timeline
 * that it was restored from.
 */
async function compareOrigin(
  context: Context,
  { timeline, marks }: Stored,
  live: Mark,
): Promise<Comparison> {
  if (live.revision === 1) return "different";
  for (const { hash } of marks) {
    if (hash === undefined || hash.revision === 1 || hash.revision > live.revision) continue;
    if ((await compareHash(context, hash)) === "same") return "same";
  }
  const first = timeline.changes.find(({ revision, run }) => revision > run.revision);
  if (first === undefined) return "unknown";
  return await compareChanges(context, timeline, Math.min(first.revision, live.revision));
}
