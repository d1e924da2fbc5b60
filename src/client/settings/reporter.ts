// Keeps a renderer's report in the cluster. It runs next to the render loop, which never waits for it.
import { randomBytes } from "node:crypto";
import { errorText, escapeForTerminal } from "../../base/index.ts";
import type { Lease } from "../lease/lease.ts";
import {
  type DeliveryState,
  encodeReport,
  type Renderer,
  reportsPrefix,
} from "../../settings/index.ts";
import { isLeaseNotFound, isPermissionDenied, op, type ReportClient } from "./client.ts";
import { NoRecord, RecordWriter } from "./record-writer.ts";

/** A renderer that dies shows as gone after this time. */
const leaseTtlSeconds = 15;
/** How often the stored report is verified, and a failed write is retried. */
const verifyMs = 5000;
/** How long a write in progress, and then the last report, may each delay the exit. */
const stopTimeoutMs = 2000;

interface ReporterHost {
  /** Returns undefined while there is nothing to report. */
  readonly state: () => DeliveryState | undefined;
  /** Called when the stored report is not the last one that was written, as after a restore. */
  readonly onLost: () => void;
  /** Returns early when the signal aborts. */
  readonly pause: (ms: number, signal: AbortSignal) => Promise<void>;
  readonly log: (message: string) => void;
}

export interface ReportOptions {
  readonly etcd: ReportClient;
  readonly renderer: Renderer;
  /** True if each report is copied to a record, which outlasts the process. */
  readonly keepsRecord: boolean;
  /** While this returns false, an existing record is updated, but none is created. */
  readonly mayCreateRecord?: () => boolean;
}

export class Reporter {
  readonly #etcd: ReportClient;
  readonly #renderer: Renderer;
  readonly #host: ReporterHost;
  /** Each process has its own key, so that two with the same name cannot hide each other's failures. */
  readonly #key: string;
  readonly #record: RecordWriter | NoRecord;
  #lease: Lease | undefined;
  #written: { readonly state: DeliveryState; readonly revision: number } | undefined;
  /** The state of the last write, whether or not it succeeded. */
  #lastState: DeliveryState | undefined;
  #wakeUp = new AbortController();
  #failure: string | undefined;

  constructor({ etcd, renderer, keepsRecord, mayCreateRecord }: ReportOptions, host: ReporterHost) {
    this.#etcd = etcd;
    this.#renderer = renderer;
    this.#host = host;
    this.#record = keepsRecord
      ? new RecordWriter(etcd, renderer, mayCreateRecord)
      : new NoRecord(etcd);
    this.#key = `${reportsPrefix}${renderer.name}/${randomBytes(6).toString("hex")}`;
  }

  /** Call it when the state may have changed. */
  notify(): void {
    if (this.#unwrittenState() !== undefined) this.#wakeUp.abort();
  }

  /** Runs until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    // A write gets time to finish, because a cancelled grant can leave a lease whose ID nobody knows.
    const writes = new AbortController();
    const onStop = (): void => {
      this.#wakeUp.abort();
      AbortSignal.timeout(stopTimeoutMs).addEventListener("abort", () => writes.abort());
    };
    signal.addEventListener("abort", onStop, { once: true });
    while (!signal.aborted) {
      this.#wakeUp = new AbortController();
      try {
        await this.#verify(signal);
        const state = this.#unwrittenState();
        if (state !== undefined) await this.#write(state, writes.signal);
        if (this.#written !== undefined) this.#logFailure(undefined);
      } catch (error) {
        if (signal.aborted) return;
        if (isLeaseNotFound(error)) this.#lease?.release();
        this.#logFailure(this.#reasonOf(error));
      }
      await this.#host.pause(verifyMs, this.#wakeUp.signal);
    }
  }

  /**
   * Removes the report after `run` has returned. Only an orderly stop removes the record, so any
   * other exit shows as gone. A renderer that fails at its start reports that first, or the stop of
   * its predecessor would keep the machine out of the count.
   */
  async close({ isOrderly }: { isOrderly: boolean }): Promise<void> {
    const signal = AbortSignal.timeout(stopTimeoutMs);
    const state = this.#host.state() ?? this.#lastState;
    try {
      if (state !== undefined && !isOrderly) await this.#write(state, signal);
      else if (state !== undefined && this.#lease !== undefined)
        await this.#write(state, signal, { stopped: true });
      await this.#lease?.revoke({ signal });
    } catch (error) {
      // A renderer that never managed to report has logged that already, unless this was its first attempt.
      if (this.#written !== undefined)
        this.#host.log(`cannot report the stop: ${this.#reasonOf(error)}`);
      else if (isPermissionDenied(error)) this.#logFailure(this.#reasonOf(error));
    } finally {
      this.#lease?.release();
      // If this fails, only a lease without keys remains.
      await this.#record.close(signal).catch(() => {});
    }
  }

  #unwrittenState(): DeliveryState | undefined {
    const state = this.#host.state();
    return JSON.stringify(state) === JSON.stringify(this.#written?.state) ? undefined : state;
  }

  /**
   * Checks that the stored report is still the one that was written. The lease may have expired,
   * somebody may have changed the key, or a restore may have reverted it.
   */
  async #verify(signal: AbortSignal): Promise<void> {
    if (this.#written === undefined) return;
    const stored = await this.#etcd.get(this.#key, { signal });
    const isIntact =
      stored?.modRevision === this.#written.revision && this.#lease?.isAlive === true;
    if (isIntact && !(await this.#record.isMissing(signal))) return;
    if (stored?.modRevision !== this.#written.revision) this.#host.onLost();
    if (stored === undefined) this.#lease?.release();
    this.#written = undefined;
  }

  async #write(
    state: DeliveryState,
    signal: AbortSignal,
    { stopped } = { stopped: false },
  ): Promise<void> {
    this.#lastState = state;
    if (this.#lease?.isAlive !== true)
      this.#lease = await this.#etcd.lease({ ttlSeconds: leaseTtlSeconds, signal });
    const report = { ...this.#renderer, ...state, stopped };
    const put = op.put(this.#key, encodeReport(report), { lease: this.#lease });
    this.#written = { state, revision: await this.#record.commitWith(put, report, signal) };
  }

  #reasonOf(error: unknown): string {
    const text = escapeForTerminal(errorText(error));
    if (!isPermissionDenied(error)) return text;
    return `${text}: your roles must allow you to read and write ${reportsPrefix}${this.#renderer.name}/`;
  }

  #logFailure(failure: string | undefined): void {
    if (failure === this.#failure) return;
    this.#failure = failure;
    this.#host.log(
      failure === undefined ? "the report is up to date again" : `cannot report: ${failure}`,
    );
  }
}
