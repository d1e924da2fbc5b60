// Handles Raft's MsgStorageApply messages, one at a time. etcd-io/raft calls this role the apply
// thread, but here it runs on the main thread. An entry that changes very many keys is applied over
// several turns, so that the member can do other work in between.
import { type Message, payloadSize } from "../../../core/raft/index.ts";
import type { Clock } from "../../../io/host/index.ts";
import type { AppliedEntries } from "./applied-entries.ts";
import type { MemoryCompaction } from "./memory-compaction.ts";
import type { ReadIndex } from "./read-index.ts";

/** The most bytes proposed or applied in one turn, which is a few milliseconds of work. */
export const turnBytesMax = 2 * 1024 * 1024;

export interface ApplyThreadDeps {
  readonly entries: AppliedEntries;
  /** Notified of the applied index. */
  readonly reads: ReadIndex;
  readonly memory: MemoryCompaction;
  readonly clock: Pick<Clock, "after" | "nowMs">;
  /** The pause between two steps of one entry. With 0, the next step runs in the next turn. */
  readonly pauseMs: number;
  /** Delivers a message's responses to raft. */
  readonly answerNow: (responses: readonly Message[]) => void;
  readonly answerNextTurn: (response: Message) => void;
  /** Asks for a turn. */
  readonly wake: () => void;
}

export class ApplyThread {
  readonly #deps: ApplyThreadDeps;
  /** Queued apply messages. Raft hands out more while one is applied, up to its byte limit. */
  readonly #messages: Message[] = [];
  /** Bytes applied in this turn. */
  #bytes = 0;
  /** When the next step of a large entry may run. Infinity while its records are being loaded. */
  #dueMs = 0;
  #whenIdle: (() => void) | undefined;

  constructor(deps: ApplyThreadDeps) {
    this.#deps = deps;
  }

  /** Starts a turn, and runs the next step of a large entry if one is in progress. */
  beginTurn(): void {
    this.#bytes = 0;
    if (this.#messages.length === 0 || this.#deps.clock.nowMs() < this.#dueMs) return;
    this.#resume(this.#deps.entries.step());
  }

  apply(message: Message): void {
    this.#messages.push(message);
    if (this.#messages.length === 1) this.#resume(this.#deps.entries.apply(message.entries));
  }

  /**
   * Runs `task` once nothing is left to apply, which may be immediately. Only one task can wait at
   * a time.
   */
  whenIdle(task: () => void): void {
    if (this.#messages.length === 0) task();
    else this.#whenIdle = task;
  }

  /**
   * Acknowledges and applies the queued messages, until none is left or an entry needs more steps.
   * The next step is then scheduled for when its records are in memory.
   */
  #resume(isFirstApplied: boolean): void {
    const { entries, clock, pauseMs, wake } = this.#deps;
    for (let isApplied = isFirstApplied; isApplied;) {
      this.#answer(this.#messages.shift()!);
      const next = this.#messages[0];
      if (next === undefined) return this.#runIdleTask();
      isApplied = entries.apply(next.entries);
    }
    this.#dueMs = Infinity;
    entries.whenLoaded(() => {
      this.#dueMs = pauseMs === 0 ? 0 : clock.nowMs() + pauseMs;
      if (pauseMs === 0) wake();
      else clock.after(pauseMs, wake);
    });
  }

  /** Acknowledges a message whose entries have all been applied. */
  #answer({ entries, responses }: Message): void {
    const { reads, memory, answerNow, answerNextTurn } = this.#deps;
    const { index, confState } = this.#deps.entries;
    reads.applied(index);
    const bytes = payloadSize(entries);
    this.#bytes += bytes;
    if (this.#bytes < turnBytesMax) answerNow(responses);
    // Raft waits for these responses before it hands out more, so delaying them lets other work run.
    else for (const response of responses) answerNextTurn(response);
    memory.applied(index, confState, bytes);
  }

  #runIdleTask(): void {
    const task = this.#whenIdle;
    this.#whenIdle = undefined;
    task?.();
  }
}
