// Decides when a member defragments automatically, for history retention and for
// --quorate-recover-space.
import { logDefragmenting } from "../../../io/backend/index.ts";
import type { MemberState } from "../../member/index.ts";

/**
 * A file above this fraction of the quota is defragmented if its free pages amount to at least
 * `quotaFreeShareMin` of the quota.
 */
const nearQuotaShare = 0.65;
const quotaFreeShareMin = 0.1;
/**
 * Above this fraction, a member does not wait for the others, because NOSPACE would stop writes in
 * the whole cluster.
 */
const urgentQuotaShare = 0.75;
/** A file is wasteful when its free pages exceed both this and its data. */
const wastefulBytesMin = 64 * 1024 * 1024;
/** A defragmentation is worth trying if it can free this share of the file. */
const freeShareMin = 0.05;
/** Members start this far apart, in order of their IDs, so that they do not defragment together. */
const staggerMs = 60_000;
const retryMs = 60_000;

type Member = Pick<MemberState, "backend" | "clock" | "cluster" | "log" | "memberId" | "options">;

/**
 * Deleted data leaves free pages in the file, which count against the quota until a
 * defragmentation. This starts one when it would free enough, on one member after another.
 */
export class AutoDefrag {
  isRunning = false;
  readonly #member: Member;
  /** After a defragmentation that gained nothing, the next waits until `untilMs` or until `freeBytes` are free. */
  #pause = { untilMs: 0, freeBytes: 0 };
  #dueSinceMs: number | undefined;

  constructor(member: Member) {
    this.#member = member;
  }

  get canFreeSpace(): boolean {
    return this.#freeBytes >= this.#sizeBytes * freeShareMin;
  }

  /**
   * Starts a staggered defragmentation if the file is near the quota, or, with `shrinksWasteful`,
   * if it is mostly free pages.
   */
  check({ shrinksWasteful }: { readonly shrinksWasteful: boolean }): void {
    const { clock, cluster, memberId, options } = this.#member;
    const quota = options.quotaBackendBytes > 0 ? options.quotaBackendBytes : Infinity;
    const size = this.#sizeBytes;
    const free = this.#freeBytes;
    const isNearQuota = size > quota * nearQuotaShare && free >= quota * quotaFreeShareMin;
    const isWasteful = shrinksWasteful && free >= Math.max(wastefulBytesMin, size - free);
    if (!isNearQuota && !isWasteful) {
      this.#dueSinceMs = undefined;
      return;
    }
    this.#dueSinceMs ??= clock.nowMs();
    const rank = cluster.members().filter(({ id }) => id <= memberId).length;
    // Near the quota, the first member starts without a delay.
    const turns = isNearQuota ? rank - 1 : rank;
    const isTurn = clock.nowMs() - this.#dueSinceMs >= turns * staggerMs;
    if (isTurn || size > quota * urgentQuotaShare) this.start();
  }

  /** Defragments now, unless the last attempt failed or gained nothing. */
  start(): void {
    const { backend, clock, log } = this.#member;
    if (clock.nowMs() < this.#pause.untilMs && this.#freeBytes < this.#pause.freeBytes) return;
    const sizeBefore = this.#sizeBytes;
    const logFinished = logDefragmenting(backend, log, clock);
    this.isRunning = true;
    backend.durable.defragment((error, shortfall) => {
      this.isRunning = false;
      this.#dueSinceMs = undefined;
      // A snapshot has replaced the file, so the outcome says nothing about the current one.
      if (backend !== this.#member.backend) return;
      const untilMs = clock.nowMs() + retryMs;
      if (error !== undefined) {
        this.#pause = { untilMs, freeBytes: Infinity };
        return log.warn("failed to defragment", { error });
      }
      const worthTrying = this.#freeBytes + this.#sizeBytes * freeShareMin;
      this.#pause = { untilMs, freeBytes: this.#sizeBytes < sizeBefore ? 0 : worthTrying };
      logFinished(shortfall);
    });
  }

  get #sizeBytes(): number {
    return this.#member.backend.durable.chargedBytes;
  }

  get #freeBytes(): number {
    return this.#sizeBytes - (this.#member.backend.durable.measuredInUseBytes ?? this.#sizeBytes);
  }
}
