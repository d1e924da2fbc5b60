// A member's counters and histograms, read at each scrape.
import { exponentialBounds, formatDuration, Histogram } from "../../../base/index.ts";
import type { EntryOutcome } from "../../../core/apply/index.ts";
import { errors, EtcdError } from "../../../core/errors/index.ts";
import type { Entry } from "../../../core/raft/index.ts";
import type { Clock, Log } from "../../../io/host/index.ts";
import type { ReadCounts } from "./read-index.ts";
import {
  type AnswerSize,
  type PlainAnswer,
  rangeAnswerText,
  txnAnswerText,
  writeAnswerText,
} from "./answer-text.ts";
import { entryText, messageText } from "./request-text.ts";
import { SlowRequestSampler } from "./slow-request-sampler.ts";

const slowMessage = "apply request took too long";
const applyBounds = exponentialBounds(0.0001, 2, 20);
const hashBounds = exponentialBounds(0.01, 2, 15);
const requestBounds = exponentialBounds(0.001, 2, 14);

/** Histograms by request type and success. */
export class KindSeconds {
  readonly #bounds: readonly number[];
  readonly ok = new Map<string, Histogram>();
  readonly failed = new Map<string, Histogram>();

  constructor(bounds: readonly number[]) {
    this.#bounds = bounds;
  }

  observe(kind: string, isOk: boolean, seconds: number): void {
    const histograms = isOk ? this.ok : this.failed;
    let histogram = histograms.get(kind);
    if (histogram === undefined) {
      histogram = new Histogram(this.#bounds);
      histograms.set(kind, histogram);
    }
    histogram.observe(seconds);
  }
}

export class MemberMeters {
  leaderChangesSeen = 0;
  proposalsFailed = 0;
  slowApplies = 0;
  leasesExpired = 0;
  /** Counts the rounds of linearizable reads that failed or timed out. */
  readonly reads: ReadCounts = { failed: 0, slow: 0 };
  readonly hashSeconds = new Histogram(hashBounds);
  readonly hashRevisionSeconds = new Histogram(hashBounds);
  readonly snapshotSeconds = new Histogram(exponentialBounds(0.01, 2, 17));
  /** Apply times by the request's name in InternalRaftRequest, such as `put`. */
  readonly applySeconds = new KindSeconds(applyBounds);
  /** The time from request to response. Reads are recorded as `Range` and `ReadonlyTxn`. */
  readonly requestSeconds = new KindSeconds(requestBounds);
  /** The time that ranges take, excluding the wait for a read index. */
  readonly rangeSeconds = new KindSeconds(applyBounds);
  readonly #log: Log;
  readonly #sampler: SlowRequestSampler;
  readonly #warningApplyMs: number;

  /** `warningApplyMs` is --warning-apply-duration. Infinity disables the warning. */
  constructor(log: Log, clock: Clock, warningApplyMs = Infinity) {
    this.#sampler = new SlowRequestSampler(slowMessage, log, clock);
    this.#log = log;
    this.#warningApplyMs = warningApplyMs;
  }

  applied(
    { data }: Entry,
    { kind, outcome }: EntryOutcome,
    startedMs: number,
    endedMs: number,
  ): void {
    if (kind === undefined || outcome === undefined) return;
    const isOk = !(outcome instanceof EtcdError);
    const tookMs = endedMs - startedMs;
    // Like etcd, do not count a repeated compaction as a failure.
    const isFailure = !isOk && outcome !== errors.compacted();
    this.applySeconds.observe(kind, !isFailure, tookMs / 1000);
    const warns = this.#countIfSlow(tookMs);
    if (!warns && !isFailure) return;
    const request = entryText(data);
    const response = isOk && !("encode" in outcome) ? writeAnswerText(outcome) : "";
    const error = isOk ? undefined : outcome;
    if (warns) this.#warn(tookMs, "", request, response, error);
    if (!isFailure) return;
    const took = formatDuration(tookMs);
    this.#log.warn("failed to apply request", { took, request, response, error });
  }

  /** Records a successful or failed range. `readMs` excludes the wait for a read index. */
  ranged(
    request: object,
    outcome: PlainAnswer | AnswerSize | EtcdError,
    tookMs: number,
    readMs: number,
  ): void {
    const isOk = !(outcome instanceof EtcdError);
    this.rangeSeconds.observe("range", isOk, readMs / 1000);
    this.requestSeconds.observe("Range", isOk, tookMs / 1000);
    if (!this.#countIfSlow(tookMs)) return;
    const text = messageText("etcdserverpb.RangeRequest", request);
    const response = isOk ? rangeAnswerText(outcome) : "";
    this.#warn(tookMs, "read-only range ", text, response, isOk ? undefined : outcome);
  }

  /** Records a successful or failed read-only transaction. */
  readTxn(request: object, outcome: PlainAnswer | AnswerSize | EtcdError, tookMs: number): void {
    const isOk = !(outcome instanceof EtcdError);
    this.requestSeconds.observe("ReadonlyTxn", isOk, tookMs / 1000);
    if (!this.#countIfSlow(tookMs)) return;
    const text = messageText("etcdserverpb.TxnRequest", request);
    const response = isOk ? txnAnswerText(outcome) : "";
    this.#warn(tookMs, "read-only txn ", text, response, isOk ? undefined : outcome);
  }

  /** Returns true if the request was slow, and should be logged. */
  #countIfSlow(tookMs: number): boolean {
    if (tookMs <= this.#warningApplyMs) return false;
    this.slowApplies++;
    return this.#sampler.take(tookMs);
  }

  #warn(ms: number, prefix: string, request: string, response: string, error?: Error): void {
    this.#log.warn(slowMessage, {
      took: formatDuration(ms),
      "expected-duration": formatDuration(this.#warningApplyMs),
      prefix,
      request,
      response,
      ...(error !== undefined && { error }),
    });
  }
}
