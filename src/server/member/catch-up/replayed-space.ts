// Frees the space that missed entries have taken. A member applies their writes faster than their
// compactions, and no defragmentation is in the log, so its file can pass a quota that the others are far from.
// That must not raise NOSPACE for everybody. The other members enforce the quota meanwhile, unless all have
// just restarted with full files. They then accept writes for the time of one defragmentation.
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
    const hasAlarm = alarms.isRaised(AlarmType.NOSPACE) || alarms.isRaised(AlarmType.CORRUPT);
    return (hasFilled || this.#isFreeing) && !hasAlarm;
  }

  /** Call it in each turn. */
  poll(nowMs: number): void {
    const { missed, loop, backend, compactions } = this.#member;
    // A restarted member publishes its URLs, so it gets past its log's end in any case.
    if (missed.distanceOf(loop.appliedIndex) > 0 || loop.appliedIndex <= this.#startIndex) {
      this.#bytesBefore ??= backend.sizeBytes();
      this.#untilMs = nowMs + watchedMs;
      return;
    }
    if (this.#isFreeing) return;
    if (this.isOwed) {
      this.#isFreeing = true;
      const untilMs = this.#untilMs;
      compactions.whenDone(() => this.#defragment(untilMs));
    } else if (nowMs >= this.#untilMs) this.#bytesBefore = undefined;
  }

  #defragment(untilMs: number): void {
    const { backend, log, clock } = this.#member;
    log.info("the database is full after a catch-up or a restart; defragmenting it");
    const logFinished = logDefragmenting(backend, log, clock);
    backend.durable.defragment((error, shortfall) => {
      this.#isFreeing = false;
      // Entries that were missed meanwhile may have filled the file again.
      if (untilMs === this.#untilMs) this.#bytesBefore = undefined;
      // A snapshot may have replaced the file.
      if (backend !== this.#member.backend) return;
      if (error === undefined) logFinished(shortfall);
      else log.warn("failed to defragment", { error });
    });
  }
}
