// Detects that the process was frozen, for example by SIGSTOP, a paused virtual machine or heavy
// swapping. The requests that it reads next have been in the kernel's buffers for an unknown time,
// and their clients may have given up and written elsewhere (see owner.ts).
//
// A freeze shows as a long gap between two heartbeats. The kernel does not say when a request
// arrived, so all writes count as possibly old until the backlog appears to have been read.
import type { Job } from "../../../base/index.ts";
import { type Clock, drive } from "../../../io/host/index.ts";
import { lateWriteMs } from "./proposal.ts";

/**
 * The most iterations of the event loop that reading the backlog can take. Each accepts eight
 * connections, so this covers a full listen queue.
 */
const backlogIterations = 1024;
/**
 * The backlog counts as read after this many consecutive iterations without a new connection or
 * write.
 */
const quietIterations = 32;
/** A busy member always has new writes. After this time, only new connections prolong the backlog. */
const backlogMsMax = 1000;
/** The request of a queued connection is read within this many iterations after it is accepted. */
const acceptIterations = 4;

export class FreezeDetector {
  readonly #clock: Clock;
  readonly #gapMsMax: number;
  #runningAtMs = Infinity;
  /** The number of freezes whose backlog of requests may not have been read yet. */
  #backlogs = 0;
  #connections = 0;
  #writes = 0;

  constructor(clock: Clock, heartbeatMs: number) {
    this.#clock = clock;
    this.#gapMsMax = Math.max(lateWriteMs, 2 * heartbeatMs);
  }

  /** Must be called at each heartbeat. */
  tick(nowMs: number): void {
    const wasFrozen = nowMs - this.#runningAtMs > this.#gapMsMax;
    this.#runningAtMs = nowMs;
    if (!wasFrozen) return;
    this.#backlogs++;
    drive(this.#clock, this.#readingBacklog(nowMs + backlogMsMax));
  }

  /**
   * Must be called for each new client connection, because old writes may be behind it in the
   * listen queue.
   */
  noteConnection(): void {
    this.#connections++;
  }

  /** Whether a request that is read now may have been sent before or during a freeze. */
  mayBeOld(nowMs: number): boolean {
    // Sockets may be read before the overdue heartbeat runs.
    this.tick(nowMs);
    this.#writes++;
    return this.#backlogs > 0;
  }

  *#readingBacklog(untilMs: number): Job {
    let sinceConnection = 0;
    let sinceWrite = 0;
    for (let left = backlogIterations; left > 0; left--) {
      const connections = this.#connections;
      const writes = this.#writes;
      yield;
      sinceConnection = this.#connections === connections ? sinceConnection + 1 : 0;
      sinceWrite = this.#writes === writes ? sinceWrite + 1 : 0;
      if (Math.min(sinceConnection, sinceWrite) >= quietIterations) break;
      if (sinceConnection >= acceptIterations && this.#clock.nowMs() >= untilMs) break;
    }
    this.#backlogs--;
  }
}
