// Keepalive pings and their enforcement. The rules are grpc-go's (internal/transport/http2_server.go), so
// a client that is tuned for etcd behaves the same here.
import { ConnectionError, errorCode } from "./error-code.ts";

export interface KeepalivePolicy {
  /** A client may ping once in this time while it has streams; 0 turns the check off. */
  readonly minTimeMs: number;
  /** Whether a client without streams may ping at that rate too; otherwise once in two hours. */
  readonly permitWithoutStream: boolean;
  /** After this long without a byte we ping; Infinity for never. */
  readonly timeMs: number;
  /** The connection is closed if the ping is not acknowledged within this time. */
  readonly timeoutMs: number;
}

/** etcd's flags --grpc-keepalive-{min-time,interval,timeout}. */
export const defaultKeepalive: KeepalivePolicy = {
  minTimeMs: 5_000,
  permitWithoutStream: false,
  timeMs: 2 * 3600 * 1000,
  timeoutMs: 20_000,
};

const strikesMax = 2;
const idlePingMs = 2 * 3600 * 1000;

export class Pings {
  readonly #policy: KeepalivePolicy;
  #strikes = 0;
  #lastPingMs = -Infinity;
  #sentAtMs: number | undefined;
  /**
   * Turns off the limit on a client's pings, for connections on which etcd enforces none. Only the
   * flood guard then counts them.
   */
  areFree = false;
  /**
   * Set whenever we send HEADERS or DATA, because a ping in response to traffic never counts as a
   * strike.
   */
  forgiven = false;

  constructor(policy: KeepalivePolicy) {
    this.#policy = policy;
  }

  /** Counts a strike if the ping came too early. */
  onPing(nowMs: number, openStreams: number): void {
    const { minTimeMs, permitWithoutStream } = this.#policy;
    const since = nowMs - this.#lastPingMs;
    this.#lastPingMs = nowMs;
    if (this.forgiven || this.areFree || minTimeMs === 0) {
      this.forgiven = false;
      this.#strikes = 0;
      return;
    }
    const allowedMs = openStreams === 0 && !permitWithoutStream ? idlePingMs : minTimeMs;
    if (since < allowedMs) this.#strikes++;
    if (this.#strikes > strikesMax) {
      throw new ConnectionError(errorCode.enhanceYourCalm, "too_many_pings");
    }
  }

  /** Decides whether to ping or close an idle connection. */
  afterSilence(nowMs: number, aliveMs: number): "nothing" | "ping" | "close" {
    if (this.#sentAtMs !== undefined && aliveMs > this.#sentAtMs) this.#sentAtMs = undefined;
    if (this.#sentAtMs !== undefined) {
      return nowMs - this.#sentAtMs >= this.#policy.timeoutMs ? "close" : "nothing";
    }
    if (nowMs - aliveMs < this.#policy.timeMs) return "nothing";
    this.#sentAtMs = nowMs;
    return "ping";
  }
}
