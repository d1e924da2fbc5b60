// Frames that are legal one by one and an attack in numbers. Each kind draws from a bucket of
// tokens that refills with time; an empty bucket ends the connection with ENHANCE_YOUR_CALM.
import { ConnectionError, errorCode } from "./error-code.ts";

export interface FloodLimits {
  /** Streams reset young and unanswered (CVE-2023-44487), and resets we were driven to send. */
  readonly resetBurst: number;
  readonly resetsPerSecond: number;
  /** SETTINGS, PRIORITY, unknown and empty frames, and WINDOW_UPDATEs nobody had reason to send. */
  readonly controlBurst: number;
  readonly controlsPerSecond: number;
}

export const defaultFloodLimits: FloodLimits = {
  resetBurst: 1000,
  resetsPerSecond: 100,
  controlBurst: 1000,
  controlsPerSecond: 100,
};

// A WINDOW_UPDATE answers data, or makes room for an answer: gRPC's C core sends two with each request.
// A peer that sends two for a stream and two for the connection with each of these is still a good one.
const windowUpdatesPerFrame = 4;
const windowUpdateCreditMax = 10_000;

class TokenBucket {
  readonly #burst: number;
  readonly #perMs: number;
  #tokens: number;
  #filledMs = 0;

  constructor(burst: number, perSecond: number) {
    this.#burst = burst;
    this.#perMs = perSecond / 1000;
    this.#tokens = burst;
  }

  take(nowMs: number): boolean {
    if (this.#tokens < 1 || nowMs - this.#filledMs > 1000) {
      const gained = (nowMs - this.#filledMs) * this.#perMs;
      this.#tokens = Math.min(this.#burst, this.#tokens + gained);
      this.#filledMs = nowMs;
    }
    if (this.#tokens < 1) return false;
    this.#tokens--;
    return true;
  }

  /** Once more than it holds when it is full. */
  add(tokens: number): void {
    this.#tokens += tokens;
  }
}

export class FloodGuard {
  readonly #resets: TokenBucket;
  readonly #controls: TokenBucket;
  #windowUpdateCredit = 100;
  #requests = 0;
  #resetsReceived = 0;
  /** The largest number of open streams for which free resets were granted. */
  #openAllowed = 1;

  constructor(limits: FloodLimits) {
    this.#resets = new TokenBucket(limits.resetBurst, limits.resetsPerSecond);
    this.#controls = new TokenBucket(limits.controlBurst, limits.controlsPerSecond);
  }

  /** HEADERS that open a stream. */
  onRequest(): void {
    this.#requests++;
    this.#creditWindowUpdates();
  }

  /** A reset that we were driven to send. */
  onResetSent(nowMs: number): void {
    if (!this.#resets.take(nowMs)) throw calm("too many resets");
  }

  /**
   * Counts an early reset. A client may cancel all its open calls once. A flood of alternating opens
   * and resets keeps few streams open, so it earns no such credit.
   */
  onYoungReset(nowMs: number, openStreams: number): void {
    this.#resetsReceived++;
    if (openStreams > this.#openAllowed) {
      this.#resets.add(openStreams - this.#openAllowed);
      this.#openAllowed = openStreams;
    }
    this.onResetSent(nowMs);
  }

  /** A stream was reset that has ended: the two crossed, which happens once to a stream (RFC 9113 §5.1). */
  onLateReset(nowMs: number): void {
    if (++this.#resetsReceived > this.#requests) this.onControlFrame(nowMs);
  }

  onControlFrame(nowMs: number): void {
    if (!this.#controls.take(nowMs)) throw calm("too many control frames");
  }

  onWindowUpdate(nowMs: number): void {
    if (this.#windowUpdateCredit > 0) this.#windowUpdateCredit--;
    else this.onControlFrame(nowMs);
  }

  onDataFrameSent(): void {
    this.#creditWindowUpdates();
  }

  #creditWindowUpdates(): void {
    if (this.#windowUpdateCredit < windowUpdateCreditMax) {
      this.#windowUpdateCredit += windowUpdatesPerFrame;
    }
  }
}

const calm = (reason: string): ConnectionError =>
  new ConnectionError(errorCode.enhanceYourCalm, reason);
