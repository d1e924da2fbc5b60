// Implements --quorate-recover-space, which defragments a member automatically. Under NOSPACE it first
// compacts as much history as necessary. space-watch.ts then disarms the alarm.
// It halves the history until there is room, because a fixed amount to keep would be too much or too little.
import {
  AlarmType,
  encodeCompactionRequest,
  makeCompactionRequest,
} from "../../../core/proto/index.ts";
import type { Cancel } from "../../../io/host/index.ts";
import type { MemberState } from "../member-state.ts";
import { logDefragmenting } from "../../../io/backend/index.ts";

const intervalMs = 500;
/** History is compacted until the data takes at most this share of the quota. */
const goalShare = 0.7;
/** Under NOSPACE, a file with this share of free pages is defragmented. */
const freeShareMin = 0.05;
/** Without an alarm, a file is defragmented when its free pages exceed both this and its data. */
const routineFreeBytesMin = 64 * 1024 * 1024;
/** Without an alarm, each member waits this much longer than the one before it. */
const staggerMs = 60_000;
const retryMs = 60_000;

/** The newest `keepRevisions` revisions are never compacted. */
export function recoverSpace(member: MemberState, keepRevisions: number): Cancel {
  const recovery = new SpaceRecovery(member, keepRevisions);
  return member.loop.ticker.every(intervalMs, () => recovery.check());
}

class SpaceRecovery {
  readonly #member: MemberState;
  readonly #keepRevisions: number;
  #isBusy = false;
  /** The last compaction that `inUseBytes` is known to reflect. */
  #measuredRevision: number | undefined;
  /** After a defragmentation that gained nothing, the next waits until `untilMs` or until `freeBytes` are free. */
  #pause = { untilMs: 0, freeBytes: 0 };
  #wastefulSinceMs: number | undefined;
  #hasWarned = false;

  constructor(member: MemberState, keepRevisions: number) {
    this.#member = member;
    this.#keepRevisions = keepRevisions;
  }

  check(): void {
    const { alarms, store, backend } = this.#member;
    if (this.#isBusy || store.pendingCompactions > 0 || alarms.isRaised(AlarmType.CORRUPT)) return;
    // A snapshot that is being read keeps old pages in use, however much is compacted.
    if (backend.durable.openReaders > 0) this.#measuredRevision = undefined;
    else if (store.compactedRevision !== this.#measuredRevision) this.#measure();
    else if (alarms.isRaised(AlarmType.NOSPACE)) this.#endNoSpace();
    else this.#defragmentIfWasteful();
  }

  /** Commits, because the size in use reflects a compaction only after a commit. */
  #measure(): void {
    const { backend, store } = this.#member;
    const { durable } = backend;
    this.#measuredRevision = store.compactedRevision;
    this.#isBusy = true;
    durable.commit(() => (this.#isBusy = false));
  }

  #defragmentIfWasteful(): void {
    const { backend, clock, cluster, memberId } = this.#member;
    this.#hasWarned = false;
    if (this.#freeBytes() < Math.max(routineFreeBytesMin, backend.inUseBytes())) {
      this.#wastefulSinceMs = undefined;
      return;
    }
    this.#wastefulSinceMs ??= clock.nowMs();
    const rank = cluster.members().filter(({ id }) => id <= memberId).length;
    if (clock.nowMs() - this.#wastefulSinceMs >= rank * staggerMs) this.#defragment();
  }

  #endNoSpace(): void {
    const { backend, store, options, log } = this.#member;
    const quota = options.quotaBackendBytes;
    const isFull = quota > 0 && backend.inUseBytes() > quota * goalShare;
    const oldest = Math.max(1, store.compactedRevision);
    const limit = store.currentRevision - this.#keepRevisions;
    if (isFull && limit > oldest) return this.#compact(Math.ceil((oldest + limit) / 2));
    if (this.#freeBytes() >= backend.sizeBytes() * freeShareMin) return this.#defragment();
    if (!isFull || this.#hasWarned) return;
    this.#hasWarned = true;
    log.warn("no more space can be recovered; delete keys or raise the quota");
  }

  /** Members that do this at the same time ask for the same revision, and all but one are refused. */
  #compact(revision: number): void {
    const { loop, log, auth } = this.#member;
    log.warn("forgetting history to end NOSPACE", { "compact-revision": revision });
    this.#isBusy = true;
    const request = encodeCompactionRequest(makeCompactionRequest({ revision }));
    loop.propose("upkeep", "compaction", request, () => (this.#isBusy = false), auth.rootInfo());
  }

  #defragment(): void {
    const { backend, clock, log } = this.#member;
    const startedMs = clock.nowMs();
    const isPaused = startedMs < this.#pause.untilMs && this.#freeBytes() < this.#pause.freeBytes;
    if (isPaused) return;
    const sizeBefore = backend.sizeBytes();
    const logFinished = logDefragmenting(backend, log, clock);
    this.#isBusy = true;
    backend.durable.defragment((error) => {
      this.#isBusy = false;
      this.#wastefulSinceMs = undefined;
      if (error !== undefined || backend.sizeBytes() >= sizeBefore) {
        const worthTrying = this.#freeBytes() + backend.sizeBytes() * freeShareMin;
        const freeBytes = error === undefined ? worthTrying : Infinity;
        this.#pause = { untilMs: clock.nowMs() + retryMs, freeBytes };
      }
      if (error !== undefined) return log.warn("failed to defragment", { error });
      logFinished();
    });
  }

  #freeBytes(): number {
    const { backend } = this.#member;
    return backend.sizeBytes() - backend.inUseBytes();
  }
}
