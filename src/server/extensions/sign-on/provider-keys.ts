// Keeps one provider's keys current. They are refreshed in the background, and the last good set is
// used for a day, so that an outage of the provider does not become ours.
import { errorText } from "../../../base/index.ts";
import type { Cancel, Clock, Log, ReadSettings } from "../../../io/host/index.ts";
import { fetchKeys, fetchTimeoutMs, type KeySource, type PublicKey } from "./fetch-keys.ts";

const refreshMs = 60_000;
const retryMs = 10_000;
/** Tokens with unknown keys cause at most one refresh in this time. */
const demandSpacingMs = 3000;
/** Shorter than the five seconds that etcdctl waits, so that its user sees the reason. */
const waitMsMax = 4000;
const waitersMax = 256;
const keptMs = 24 * 3_600_000;

export interface KeySet {
  readonly keys: readonly PublicKey[];
  readonly fetchedWallMs: number;
}

export interface KeysDeps {
  readonly clock: Clock;
  readonly settings: { readonly read: ReadSettings };
  readonly log: Log;
  readonly wallMs: () => number;
  readonly onFetched: () => void;
}

type Waiter = (isFresh: boolean) => void;

export class ProviderKeys {
  /** The last good set, however old. */
  last: KeySet | undefined;
  /** Why the last refresh failed, or empty. */
  problem = "";
  /** How far the provider's clock was ahead of ours, when it last told its time. */
  aheadMs: number | undefined;
  readonly #source: KeySource;
  readonly #deps: KeysDeps;
  /** The callers that wait for the next refresh to begin and finish. */
  #waiters: Waiter[] = [];
  #running: AbortController | undefined;
  #cancelTimer: Cancel = () => {};
  #demandedMs = -Infinity;
  #isClosed = false;

  constructor(source: KeySource, stored: KeySet | undefined, deps: KeysDeps) {
    this.#source = source;
    this.last = stored;
    this.#deps = deps;
    void this.#refresh();
  }

  get usable(): readonly PublicKey[] {
    const { last } = this;
    return last !== undefined && this.#deps.wallMs() - last.fetchedWallMs < keptMs ? last.keys : [];
  }

  /**
   * Asks for a refresh that begins after this call, because an earlier one may miss a key that the
   * provider has just added. Resolves with whether it succeeded in time.
   */
  refreshed(): Promise<boolean> {
    if (this.#isClosed || this.#waiters.length >= waitersMax) return Promise.resolve(false);
    return new Promise((resolve) => {
      const cancel = this.#deps.clock.after(waitMsMax, () => resolve(false));
      this.#waiters.push((isFresh) => {
        cancel();
        resolve(isFresh);
      });
      if (this.#waiters.length === 1 && this.#running === undefined) this.#schedule();
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelTimer();
    this.#running?.abort();
    for (const waiter of this.#waiters.splice(0)) waiter(false);
  }

  #schedule(): void {
    const { clock } = this.#deps;
    let delayMs = this.problem === "" ? refreshMs : retryMs;
    if (this.#waiters.length > 0) {
      delayMs = Math.max(0, this.#demandedMs + demandSpacingMs - clock.nowMs());
    }
    this.#cancelTimer();
    this.#cancelTimer = clock.after(delayMs, () => void this.#refresh());
  }

  async #refresh(): Promise<void> {
    const { clock, settings, log, wallMs, onFetched } = this.#deps;
    const { issuer } = this.#source;
    const waiters = this.#waiters.splice(0);
    if (waiters.length > 0) this.#demandedMs = clock.nowMs();
    const running = new AbortController();
    this.#running = running;
    this.#cancelTimer = clock.after(fetchTimeoutMs, () => running.abort());
    let problem = "";
    try {
      const { keys, dateMs } = await fetchKeys(this.#source, settings.read, running.signal);
      if (this.problem !== "" || JSON.stringify(keys) !== JSON.stringify(this.last?.keys)) {
        log.info("loaded the keys of a provider", { issuer, keys: keys.length });
      }
      this.last = { keys, fetchedWallMs: wallMs() };
      this.aheadMs = dateMs === undefined ? undefined : Math.round(dateMs - wallMs());
    } catch (error) {
      problem = errorText(error);
    }
    this.#running = undefined;
    for (const waiter of waiters) waiter(problem === "");
    if (this.#isClosed) return;
    if (problem !== "" && problem !== this.problem) {
      log.warn("failed to get the keys of a provider", { issuer, error: problem });
    }
    this.problem = problem;
    this.#schedule();
    if (problem === "") onFetched();
  }
}
