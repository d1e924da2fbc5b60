// Measures a peer's round-trip time and clock drift every few seconds, for the log and metrics only
// (github.com/xiang90/probing, probing_status.go).
import { formatDuration, type Id64, id64Hex, latin1FromBytes } from "../../base/index.ts";
import type { Cancel } from "../host/index.ts";
import type { PeerCall } from "../http/index.ts";
import { exchange, type PeerAnswer } from "./peer-asker.ts";
import type { TransportContext } from "./ports.ts";
import { answerBytesMax, probingPath } from "./requests.ts";

/** Weight of the newest round trip in the smoothed one. */
const weight = 0.125;
const errorIntervalMs = 5_000;
const statusIntervalMs = 30_000;
const driftMaxMs = 1_000;

/** Which connections a probe uses: the pipeline's pool, or one of its own. */
export type ProbeKind = "pooled" | "own";

const roundTripperName: Readonly<Record<ProbeKind, string>> = {
  pooled: "ROUND_TRIPPER_SNAPSHOT",
  own: "ROUND_TRIPPER_RAFT_MESSAGE",
};

export class Probe {
  readonly #context: TransportContext;
  readonly #id: Id64;
  readonly #kind: ProbeKind;
  readonly #urls: readonly string[];
  #pinned = 0;
  #call: PeerCall | undefined;
  #cancelProbe: Cancel = () => {};
  #cancelReport: Cancel = () => {};
  #probedMs = 0;
  #smoothedMs = 0;
  #driftMs = 0;
  #isHealthy = false;
  #error: Error | undefined;

  constructor(context: TransportContext, id: Id64, kind: ProbeKind, urls: readonly string[]) {
    this.#context = context;
    this.#id = id;
    this.#kind = kind;
    this.#urls = urls;
    this.#probeLater();
    // The first report comes early, to show problems soon.
    this.#reportLater(errorIntervalMs);
  }

  /** The smoothed round-trip time, or 0 before the first response. */
  get smoothedRoundTripMs(): number {
    return this.#smoothedMs;
  }

  /** An estimate of how far the peer's clock is behind ours. */
  get clockDriftMs(): number {
    return this.#driftMs;
  }

  get isHealthy(): boolean {
    return this.#isHealthy;
  }

  stop(): void {
    this.#cancelProbe();
    this.#cancelReport();
    this.#call?.abort();
    this.#call = undefined;
  }

  #probeLater(): void {
    const { clock } = this.#context.options;
    this.#cancelProbe = clock.after(this.#context.limits.probeIntervalMs, () => {
      if (this.#call === undefined && this.#isDue()) this.#probe();
      this.#probeLater();
    });
  }

  /**
   * Returns true if it is time to probe. A probe on a connection of its own costs a TLS handshake,
   * so while such probes succeed, only one is sent for each status report.
   */
  #isDue(): boolean {
    if (this.#kind === "pooled" || !this.#isHealthy) return true;
    return this.#context.options.clock.nowMs() - this.#probedMs >= statusIntervalMs;
  }

  #probe(): void {
    const { clock } = this.#context.options;
    const startMs = clock.nowMs();
    this.#probedMs = startMs;
    const url = this.#urls[this.#pinned]! + probingPath;
    this.#call = exchange(
      this.#context.options,
      { method: "GET", url, headers: {}, connection: this.#kind },
      { timeoutMs: this.#context.limits.dialTimeoutMs, answerBytesMax },
      (answer) => {
        this.#call = undefined;
        const failure = this.#record(answer, url, clock.nowMs() - startMs);
        if (failure === undefined) return;
        this.#isHealthy = false;
        this.#error = failure;
        this.#pinned = (this.#pinned + 1) % this.#urls.length;
      },
    );
  }

  #record(answer: PeerAnswer | Error, url: string, roundTripMs: number): Error | undefined {
    if (answer instanceof Error) return answer;
    const { status } = answer;
    if (status !== 200) return new Error(`got unexpected HTTP status code ${status} from ${url}`);
    const remoteMs = remoteTimeOf(latin1FromBytes(answer.body));
    if (remoteMs === undefined) return new Error(`no valid health response from ${url}`);
    const last = this.#smoothedMs === 0 ? roundTripMs : this.#smoothedMs;
    this.#smoothedMs = (1 - weight) * last + weight * roundTripMs;
    this.#driftMs = this.#context.options.clock.wallMs() - remoteMs - this.#smoothedMs / 2;
    this.#context.options.raft.reportRoundTrip?.(this.#id, roundTripMs);
    this.#isHealthy = true;
    this.#error = undefined;
    return undefined;
  }

  #reportLater(intervalMs: number): void {
    this.#cancelReport = this.#context.options.clock.after(intervalMs, () => this.#report());
  }

  #report(): void {
    const { log, observer } = this.#context.options;
    const fields = {
      "round-tripper-name": roundTripperName[this.#kind],
      "remote-peer-id": id64Hex(this.#id),
      rtt: formatDuration(this.#smoothedMs),
      ...(this.#error === undefined ? {} : { error: this.#error }),
    };
    if (!this.#isHealthy) log.warn("prober detected unhealthy status", fields);
    if (this.#driftMs > driftMaxMs) {
      const drift = { "clock-drift": formatDuration(this.#driftMs) };
      log.warn("prober found high clock drift", { ...fields, ...drift });
    }
    observer?.roundTrip?.(this.#id, this.#smoothedMs / 1_000);
    this.#reportLater(this.#isHealthy ? statusIntervalMs : errorIntervalMs);
  }
}

/** Returns the peer's time, or undefined if the body is not a healthy probe response. */
function remoteTimeOf(body: string): number | undefined {
  try {
    const health = JSON.parse(body) as { OK?: unknown; Now?: unknown } | null;
    if (health?.OK !== true || typeof health.Now !== "string") return undefined;
    const time = Date.parse(health.Now);
    return Number.isNaN(time) ? undefined : time;
  } catch {
    return undefined;
  }
}
