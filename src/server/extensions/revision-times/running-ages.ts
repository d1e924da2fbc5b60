// How long a member has been running since it first saw each revision.
//
// The wall clock can leap, also while a member is down, and would then make all history look old. So this
// counts only the monotonic time of a running member, and keeps the count in a file across restarts. An
// age is thus never more than the real one. Downtime, or a lost file, only makes revisions look younger.
import type { Clock } from "../../../io/host/index.ts";
import { emptyRevision, type Span } from "./timeline.ts";
import type { TimesFile } from "./times-file.ts";

export class RunningAges {
  readonly #file: TimesFile;
  readonly #clock: Clock;
  readonly #onError: (error: unknown) => void;
  /**
   * Samples reuse `Span` so that they can be stored in a `TimesFile`, but their times are running
   * times. A sample says that `lastRevision` existed at `earliestMs`. The newest sample's
   * `latestMs` is the total running time so far.
   */
  readonly #samples: Span[] = [];
  /** The running time when the monotonic clock was 0. */
  readonly #offsetMs: number;
  #saving: Promise<void> | undefined;

  constructor(file: TimesFile, clock: Clock, onError: (error: unknown) => void) {
    this.#file = file;
    this.#clock = clock;
    this.#onError = onError;
    try {
      this.#samples = file.read().spans;
    } catch (error) {
      onError(error);
    }
    this.#offsetMs = (this.#samples.at(-1)?.latestMs ?? 0) - clock.nowMs();
  }

  get #runningMs(): number {
    return this.#offsetMs + this.#clock.nowMs();
  }

  /** Notes that the store has this revision now. Samples are at least `gapMs` apart. */
  sample(revision: number, gapMs: number): void {
    const nowMs = this.#runningMs;
    const last = this.#samples.at(-1);
    if (last === undefined || (revision > last.lastRevision && nowMs - last.earliestMs >= gapMs)) {
      const firstRevision = (last?.lastRevision ?? 0) + 1;
      this.#samples.push({
        firstRevision,
        lastRevision: revision,
        earliestMs: nowMs,
        latestMs: nowMs,
      });
    }
    this.#saving ??= this.#save().finally(() => (this.#saving = undefined));
  }

  /** Returns the newest revision that is known to be this old, and forgets the samples before it. */
  revisionOfAge(ageMs: number): number {
    const cutoffMs = this.#runningMs - ageMs;
    const at = this.#samples.findLastIndex(({ earliestMs }) => earliestMs <= cutoffMs);
    if (at < 0) return emptyRevision;
    this.#samples.splice(0, at);
    return this.#samples[0]!.lastRevision;
  }

  async close(): Promise<void> {
    await this.#saving;
    await this.#save();
    this.#file.close();
  }

  async #save(): Promise<void> {
    const last = this.#samples.pop();
    if (last === undefined) return;
    this.#samples.push({ ...last, latestMs: Math.max(last.latestMs, this.#runningMs) });
    const stored = { spans: this.#samples, anchors: [] };
    const error = await new Promise((done) => this.#file.write(0, stored, done));
    if (error !== undefined) this.#onError(error);
  }
}
