// Keeps a name that DNS does not answer from delaying the lookups of other names.
//
// Node calls the system's resolver on at most two threads of libuv's pool, and cannot cancel a call. If the
// name server of a lost member is silent, the dials to that member fill both threads for ten seconds each,
// and the living members cannot find each other. So a name is first probed with a DNS query of our own, which
// needs no thread. Only when the name servers have answered does the system get the question, and its answer
// is the one that counts. A name that the probe leaves unanswered fails without reaching the system.
//
// The exception is a system that has other sources than the hosts file and DNS, such as mDNS or a caching
// daemon. They may know a name while DNS is silent, so one such name at a time goes to the system anyway.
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

export class LookupGate {
  readonly #after: After;
  readonly #hasOtherSources: () => boolean;
  readonly #running = new Map<string, Promise<unknown>>();
  #isAskingSlowName = false;

  constructor(after: After, hasOtherSources: () => boolean) {
    this.#after = after;
    this.#hasOtherSources = hasOtherSources;
  }

  ask<Answer>(question: Question<Answer>): Promise<Answer> {
    const { key } = question;
    const running =
      this.#running.get(key) ?? this.#run(question).finally(() => this.#running.delete(key));
    this.#running.set(key, running);
    return running as Promise<Answer>;
  }

  async #run<Answer>(question: Question<Answer>): Promise<Answer> {
    const probe = question.probe();
    if (probe === undefined) return question.askSystem();
    for (let isSlow = false; ; isSlow = true) {
      const outcome = await this.#outcomeOf(probe);
      if (outcome !== "waiting") {
        // The system would fail as slowly as the probe did, and hold a thread meanwhile.
        if (outcome !== undefined && isSlow) throw outcome;
        return question.askSystem();
      }
      if (this.#isAskingSlowName || !this.#hasOtherSources()) continue;
      probe.cancel();
      this.#isAskingSlowName = true;
      return question.askSystem().finally(() => (this.#isAskingSlowName = false));
    }
  }

  async #outcomeOf({ failure }: Probe): Promise<Error | undefined | "waiting"> {
    let cancel: Cancel | undefined;
    const timeout = new Promise<"waiting">((resolve) => {
      cancel = this.#after(slowAfterMs, () => resolve("waiting"));
    });
    return Promise.race([failure, timeout]).finally(cancel);
  }
}
