// Detects floods of frames that are each legal. Every call earns credit for the frames that
// normally accompany it, so busy clients are not limited. Other frames draw from a token bucket,
// and an empty bucket closes the connection with ENHANCE_YOUR_CALM.
import { ConnectionError, errorCode } from "./error-code.ts";

export interface FloodLimits {
  /** Resets that we send for a peer's protocol errors. */
  readonly resetBurst: number;
  readonly resetsPerSecond: number;
  /** SETTINGS, unknown frames, and control frames that no call accounts for. */
  readonly controlBurst: number;
  readonly controlsPerSecond: number;
}

export const defaultFloodLimits: FloodLimits = {
  resetBurst: 1000,
  resetsPerSecond: 100,
  controlBurst: 1000,
  controlsPerSecond: 100,
};

/**
 * Control frames that each request and each DATA frame of ours pays for. gRPC's C core sends a
 * WINDOW_UPDATE for the stream and one for the connection. grpc-go, grpc-java, the C core and hyper
 * may add a PING, to estimate the bandwidth-delay product.
 */
const creditPerFrame = 4;
/**
 * Every this many bytes that we send pay for one more control frame. Go's net/http returns window
 * as its program reads, with two frames for each 4 KiB.
 */
const bytesPerCredit = 512;
/** Enough for one message to each stream of a full connection. */
const creditMax = 262_144;
/** After this many early resets the peer is pinged, to see whether it reads what we send. */
const resetsBeforePing = 1000;
/**
 * This is more resets than the kernel's buffers can hold ahead of a client's ping acknowledgement.
 */
export const unconfirmedResetsMax = 100_000;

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
}

export class FloodGuard {
  readonly #resets: TokenBucket;
  readonly #controls: TokenBucket;
  #credit = 100;
  /** Streams that ended early since the peer last acknowledged a ping. */
  #unconfirmedResets = 0;

  constructor(limits: FloodLimits) {
    this.#resets = new TokenBucket(limits.resetBurst, limits.resetsPerSecond);
    this.#controls = new TokenBucket(limits.controlBurst, limits.controlsPerSecond);
  }

  /** Adds the credit for a request, or for DATA frames that we sent. */
  onTraffic(frames = 1, bytes = 0): void {
    const credit = frames * creditPerFrame + Math.floor(bytes / bytesPerCredit);
    if (this.#credit < creditMax) this.#credit += credit;
  }

  /** Counts a reset that we sent for a protocol error. */
  onResetSent(nowMs: number): void {
    if (!this.#resets.take(nowMs)) throw calm("too many resets");
  }

  /**
   * Counts a stream that was cancelled or refused before its response, and returns true if the peer
   * must be pinged. Clients with short deadlines cancel at any rate. A rapid-reset flood
   * (CVE-2023-44487) differs in that it never waits for a round trip, and so evades the limit on
   * concurrent streams.
   */
  onEarlyReset(): boolean {
    if (++this.#unconfirmedResets > unconfirmedResetsMax) throw calm("too many resets");
    return this.#unconfirmedResets === resetsBeforePing;
  }

  /** Takes the acknowledgement of that ping. Returns false if none was due. */
  confirmResets(): boolean {
    if (this.#unconfirmedResets < resetsBeforePing) return false;
    this.#unconfirmedResets = 0;
    return true;
  }

  /** Counts a frame that no call accounts for. */
  onControlFrame(nowMs: number): void {
    if (!this.#controls.take(nowMs)) throw calm("too many control frames");
  }

  /** Counts a frame that clients send in response to traffic. */
  onFlowFrame(nowMs: number): void {
    if (this.#credit > 0) this.#credit--;
    else this.onControlFrame(nowMs);
  }
}

const calm = (reason: string): ConnectionError =>
  new ConnectionError(errorCode.enhanceYourCalm, reason);
