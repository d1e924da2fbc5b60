// Frees the space that missed entries have taken. A member applies their writes faster than their
// compactions, and no defragmentation is in the log, so its file can pass a quota that the others are far from.
// That must not raise NOSPACE for everybody. The other members enforce the quota meanwhile.
import { AlarmType } from "../../../core/proto/index.ts";
import { logDefragmenting } from "../../../io/backend/index.ts";
import type { MemberState } from "../member-state.ts";
import type { MissedEntries } from "./missed-entries.ts";

type Owner = Pick<MemberState, "options" | "clock" | "log" | "backend" | "loop" | "alarms"> & {
  readonly missed: MissedEntries;
  readonly compactions: { whenDone(done: () => void): void };
};

/** The file grows only when the entries are committed, so it is watched for this long after the last. */
const watchedMs = 10_000;

export class ReplayedSpace {
  readonly #member: Owner;
  /** The file's size before the missed entries, while it is watched. */
  #bytesBefore: number | undefined;
  #untilMs = 0;
  #isFreeing = false;
  /** The end of the log that the member has started with. */
  #startIndex = -1;

  constructor(member: Owner) {
    this.#member = member;
  }

  /** The last run may have ended before it had freed the space, or applied the entries up to `lastIndex`. */
  restarted(lastIndex: number): void {
    this.#bytesBefore = 0;
    this.#startIndex = lastIndex;
  }

  /** Whether the file has only become full through missed entries, so that its quota does not count. */
  get isOwed(): boolean {
    if (this.#bytesBefore === undefined) return false;
    const { options, backend, alarms } = this.#member;
    const fullBytes = options.quotaBackendBytes - options.maxRequestBytes;
    const hasFilled = this.#bytesBefore < fullBytes && backend.sizeBytes() >= fullBytes;
    return (hasFilled || this.#isFreeing) && !alarms.isRaised(AlarmType.NOSPACE);
  }

  /** Call it in each turn. */
  poll(nowMs: number): void {
    const { missed, loop, backend, compactions } = this.#member;
    if (this.#isFreeing) return;
    // A restarted member publishes its URLs, so it gets past its log's end in any case.
    if (missed.distanceOf(loop.appliedIndex) > 0 || loop.appliedIndex <= this.#startIndex) {
      this.#bytesBefore ??= backend.sizeBytes();
      this.#untilMs = nowMs + watchedMs;
    } else if (this.isOwed) {
      this.#isFreeing = true;
      compactions.whenDone(() => this.#defragment());
    } else if (nowMs >= this.#untilMs) this.#bytesBefore = undefined;
  }

  #defragment(): void {
    const { backend, log, clock } = this.#member;
    log.info("missed entries have filled the database; defragmenting it");
    const logFinished = logDefragmenting(backend, log, clock);
    backend.durable.defragment((error, shortfall) => {
      this.#isFreeing = false;
      this.#bytesBefore = undefined;
      // A snapshot may have replaced the file.
      if (backend !== this.#member.backend) return;
      if (error === undefined) logFinished(shortfall);
      else log.warn("failed to defragment", { error });
    });
  }
}
