// Works out what a renderer has delivered, from its reads and their results. It does no I/O.
import type { DeliveryState, KeysVersion, Reading, RolloutReport } from "../../settings/index.ts";
import { type CanaryFinding, CanaryProgress } from "./canary-progress.ts";
import type { RenderStatus } from "./keep-current.ts";

/** One read of all sources, and the file's content that it gave. */
interface Rendering {
  readonly revision: number;
  readonly version: KeysVersion;
  readonly reading: Reading;
  readonly content: Uint8Array;
}

interface Delivered extends Pick<DeliveryState, "revision" | "contentRevision" | "keyCounts"> {
  readonly reading?: Reading;
}

const nothing: Delivered = { revision: 0, contentRevision: 0, keyCounts: [] };

export class DeliveryProgress {
  /** The last rendering that reached the file. Its revision is that of the first read that saw those keys. */
  #file: (Rendering & Pick<Delivered, "contentRevision">) | undefined;
  #delivered = nothing;
  #status: RenderStatus | undefined;
  /** The newest revision that a watch has reported. */
  #eventRevision = 0;
  /** False while `#file` may be wrong, after a restore or a write by somebody else. */
  #isFileConfirmed = false;
  /** True if the program has had the content of `#file` only together with a canary. */
  #needsCanary = false;
  readonly #canary: CanaryProgress | undefined;
  #rollout: RolloutReport | undefined;

  /** What the machine last tried to read. The status has it while nothing is delivered. */
  #reading: Reading;

  /** `canary` is undefined if the machine can take none. */
  constructor(reading: Reading, canary?: { readonly group: string | undefined }) {
    this.#reading = reading;
    this.#canary = canary && new CanaryProgress(canary.group);
  }

  /** Undefined until the first step is done, and from `doubtRevisions` until the next one. */
  get state(): DeliveryState | undefined {
    if (this.#status === undefined) return undefined;
    const { stale = null, reload } = this.#status;
    const canary = this.#canary && { canary: this.#canary.state };
    const claimed = this.#mayMatchWrongly ? nothing : this.#delivered;
    const { reading = this.#reading, ...delivered } = claimed;
    const rollout = this.#rollout && { rollout: this.#rollout };
    return {
      ...reading,
      ...delivered,
      stale,
      reloadFailed: reload === "failed",
      ...canary,
      ...rollout,
    };
  }

  /**
   * True if the file that awaits its reload has added keys. Their deletion would make the old status match
   * again, and this process may not live to see it.
   */
  get #mayMatchWrongly(): boolean {
    const file = this.#file;
    if (file === undefined || this.#status?.reload !== "due") return false;
    const { keyCounts } = this.#delivered;
    return file.version.keyCounts.some((count, index) => count > (keyCounts[index] ?? 0));
  }

  isReading(reading: Reading): void {
    this.#reading = reading;
  }

  /**
   * Records a change that a watch has reported. Only a watch sees a key that is created and deleted
   * between two reads.
   */
  keysChanged(revision: number, { deletes } = { deletes: false }): void {
    // If it deletes a key that is still being delivered, the old status would match the keys again.
    const isBehind =
      this.#delivered.revision < this.#eventRevision && this.#eventRevision < revision;
    const showsFailure = this.#status?.stale !== undefined || this.#status?.reload === "failed";
    if (deletes && isBehind && !showsFailure) this.#delivered = nothing;
    this.#eventRevision = Math.max(this.#eventRevision, revision);
  }

  rolloutIs(report: RolloutReport | undefined): void {
    this.#rollout = report;
  }

  /** The program does not have these settings yet. If they are a `canary`, it may get that at any moment. */
  isDeferred(canary?: CanaryFinding): void {
    this.#isFileConfirmed = false;
    this.#canary?.fileIsCurrent(canary);
    // A canary was the fix for stored keys that give no content, and it may now go back to older ones.
    if (this.#needsCanary) this.#delivered = nothing;
  }

  canaryIsNotTaken(found: CanaryFinding): void {
    this.#canary?.notTaken(found);
  }

  /**
   * The file has this content now, whether or not it had to be written. With `canary`, it has this content
   * except for what that canary changes.
   */
  fileIsCurrent(rendering: Rendering, canary?: CanaryFinding): void {
    this.#canary?.fileIsCurrent(canary);
    const { revision, version, content } = rendering;
    const last = this.#file;
    // Only a restore lowers the revision, and the old numbers mean nothing after it.
    const isSameHistory = last !== undefined && last.revision <= revision;
    const isSameContent =
      isSameHistory && (last.content === content || Buffer.compare(last.content, content) === 0);
    // Equal content is not enough, because a change without effect must be reported too. The version
    // shows every put and deletion, except for a key that came and went between the two reads. Only
    // its event shows that. An event after this read is left for the next one.
    const hasSameKeys =
      isSameContent &&
      last.version.keyCounts.every((count, index) => count === version.keyCounts[index]) &&
      last.version.modRevisionMax === version.modRevisionMax &&
      (this.#eventRevision <= last.revision || this.#eventRevision > revision);
    if (!isSameHistory) {
      this.#delivered = nothing;
      this.#eventRevision = 0;
    }
    this.#isFileConfirmed = true;
    this.#needsCanary = canary !== undefined && (this.#needsCanary || !isSameContent);
    // Keep the old revision if the keys are unchanged. Every report raises the cluster's revision,
    // so following it would make the reports trigger each other.
    if (hasSameKeys) return;
    this.#file = { ...rendering, contentRevision: isSameContent ? last.contentRevision : revision };
  }

  stepIsDone(status: RenderStatus): void {
    this.#status = status;
    // The delivered content is reloaded a second time only if the file had lost it.
    const isRepeated =
      this.#file?.contentRevision === this.#delivered.contentRevision &&
      this.#canary?.isChanging !== true;
    this.#canary?.update({ isReloaded: status.reload === "done" && this.#isFileConfirmed });
    if (status.reload === "failed" && isRepeated) this.#delivered = nothing;
    if (status.reload !== "done" || this.#file === undefined || !this.#isFileConfirmed) return;
    const { revision, contentRevision, version, reading } = this.#file;
    this.#delivered = { revision, contentRevision, keyCounts: version.keyCounts, reading };
  }

  /** Claims no revision until `fileIsCurrent`, because the program may have somebody else's content. */
  doubtFile(): void {
    this.#delivered = nothing;
    this.#isFileConfirmed = false;
    this.#canary?.update({ isReloaded: false });
  }

  /** Claims no revision until a render succeeds again, because the cluster may have been restored. */
  doubtRevisions(): void {
    this.doubtFile();
    this.#status = undefined;
    this.#eventRevision = 0;
  }
}
