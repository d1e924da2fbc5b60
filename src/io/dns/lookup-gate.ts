// Prevents a name whose DNS server does not respond from delaying the lookups of other names.
//
// Node calls the system's resolver on at most two threads of libuv's pool, and cannot cancel a
// call. If the name server of a lost member is silent, the dials to that member fill both threads
// for ten seconds each, and the healthy members cannot find each other. So a name is first probed
// with a DNS query of our own, which needs no thread. The probe only decides when the system is
// asked, and the system's result is the one that counts: after SERVFAIL, for example, the system
// asks the next name server, and the probe does not.
//
// A name that the probe finds, or that fails quickly, goes to the system at once. Names that fail
// slowly or get no response go one at a time, which leaves a thread for the others. They queue when
// their probe has ended, because a process cannot exit during a call of the system's resolver. They
// queue earlier if the system has other sources than the hosts file and DNS, such as mDNS or a
// caching daemon, which may know the name.
import type { After, Cancel } from "../timer/index.ts";

/** A DNS query that is under way. */
export interface Probe {
  /** Resolves to the last error if no name server had the name, and else to undefined. */
  readonly failure: Promise<Error | undefined>;
  cancel(): void;
}

export interface Question<Answer> {
  /** Callers with the same key share one lookup. */
  readonly key: string;
  /** Returns undefined if the system will not ask DNS, as for a name in the hosts file. */
  probe(): Probe | undefined;
  askSystem(): Promise<Answer>;
}

/** A probe that takes longer makes its name a slow one. */
export const slowAfterMs = 500;
/** When this many slow names are queued, any further one fails with the error of its probe. */
export const slowNamesMax = 64;

export class LookupGate {
  readonly #after: After;
  readonly #hasOtherSources: () => boolean;
  readonly #running = new Map<string, Promise<unknown>>();
  /** The keys of slow names in order of arrival, each with a function that wakes it. The first may ask. */
  readonly #slow = new Map<string, () => void>();

  constructor(after: After, hasOtherSources: () => boolean) {
    this.#after = after;
    this.#hasOtherSources = hasOtherSources;
  }

  get isAskingSlowName(): boolean {
    return this.#slow.size > 0;
  }

  ask<Answer>(question: Question<Answer>): Promise<Answer> {
    const { key } = question;
    const running =
      this.#running.get(key) ?? this.#run(question).finally(() => this.#running.delete(key));
    this.#running.set(key, running);
    return running as Promise<Answer>;
  }

  async #run<Answer>(question: Question<Answer>): Promise<Answer> {
    try {
      await this.#waitForTurn(question);
      return await question.askSystem();
    } finally {
      this.#leaveQueue(question.key);
    }
  }

  /**
   * Waits until the system's resolver may be called. A queued name is probed repeatedly, so that it
   * need not wait for the others once DNS resolves it.
   */
  async #waitForTurn(question: Question<unknown>): Promise<void> {
    const { key } = question;
    for (let probe = question.probe(); probe !== undefined; probe = question.probe()) {
      if (await this.#endsQuickly(probe)) break;
      const queuesEarly = this.#slow.has(key) || this.#hasOtherSources();
      const turn = queuesEarly ? [this.#joinQueue(key)] : [];
      const outcome = await Promise.race([probe.failure, ...turn]);
      if (outcome === "turn") return probe.cancel();
      if (outcome === undefined) break;
      void this.#joinQueue(key);
      if (!this.#slow.has(key)) throw outcome;
      if (this.#isFirst(key)) return;
    }
    this.#leaveQueue(key);
  }

  /**
   * Resolves when the name is first in the queue. A name that is already queued keeps its position.
   * If the queue is full, the name is not added, and the promise never resolves.
   */
  #joinQueue(key: string): Promise<"turn"> {
    return new Promise((resolve) => {
      if (this.#slow.size >= slowNamesMax && !this.#slow.has(key)) return;
      this.#slow.set(key, () => resolve("turn"));
      if (this.#isFirst(key)) resolve("turn");
    });
  }

  #leaveQueue(key: string): void {
    if (this.#slow.delete(key)) this.#slow.values().next().value?.();
  }

  #isFirst(key: string): boolean {
    return this.#slow.keys().next().value === key;
  }

  async #endsQuickly({ failure }: Probe): Promise<boolean> {
    let cancel: Cancel | undefined;
    const timeout = new Promise<boolean>((resolve) => {
      cancel = this.#after(slowAfterMs, () => resolve(false));
    });
    return Promise.race([failure.then(() => true), timeout]).finally(cancel);
  }
}
