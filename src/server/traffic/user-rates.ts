import { Code, EtcdError } from "../../core/errors/index.ts";

interface Bucket {
  readonly perSecond: number;
  readonly refusal: EtcdError;
  tokens: number;
  filledMs: number;
}

/** A token bucket for each user with a rate. It holds the calls of one second. */
export class UserRates {
  readonly #buckets = new Map<string, Bucket>();

  constructor(callsPerSecond: ReadonlyMap<string, number>, nowMs: number) {
    for (const [name, perSecond] of callsPerSecond) {
      if (perSecond === Infinity) continue;
      const user = JSON.stringify(name);
      const message = `quorate: user ${user} is over its limit of ${perSecond} calls a second`;
      const refusal = new EtcdError(Code.ResourceExhausted, message);
      this.#buckets.set(name, { perSecond, refusal, tokens: burstOf(perSecond), filledMs: nowMs });
    }
  }

  /** Counts a call, or returns its refusal. */
  take(name: string, clock: { nowMs(): number }): EtcdError | undefined {
    const bucket = this.#buckets.get(name);
    if (bucket === undefined) return undefined;
    const nowMs = clock.nowMs();
    const gained = ((nowMs - bucket.filledMs) * bucket.perSecond) / 1000;
    bucket.tokens = Math.min(burstOf(bucket.perSecond), bucket.tokens + gained);
    bucket.filledMs = nowMs;
    if (bucket.tokens < 1) return bucket.refusal;
    bucket.tokens--;
    return undefined;
  }
}

const burstOf = (perSecond: number): number => Math.ceil(perSecond);
