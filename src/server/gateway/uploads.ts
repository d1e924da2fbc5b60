// Limits the long JSON requests of all connections together. A request reserves its length before it is
// read, and keeps that until it is answered. The others stay in their sockets.
import type { Clock } from "../../io/host/index.ts";
import type { Exchange } from "./exchange.ts";

/** A request of this length needs no reservation. */
export const freeUploadBytes = 64 * 1024;
const checkMs = 1000;
/** While others wait, an upload is slow after this many silent checks, or below this rate. */
const silentChecksMax = 2;
const slowestBytesPerCheck = 256 * 1024;
const graceChecks = 10;

export class Uploads {
  /** Grows whenever an upload has to wait. */
  pauses = 0;
  reservedBytes = 0;
  /** Slow uploads count here instead, so that they hold nobody up. */
  overdueBytes = 0;
  readonly #bytesMax: number;
  readonly #clock: Pick<Clock, "after">;
  readonly #waiting = new Set<Upload>();
  readonly #admitted = new Set<Upload>();
  /** Grants alternate between the shortest and the oldest upload. */
  #prefersShort = true;
  #next: Upload | undefined;
  #isCheckDue = false;

  constructor(bytesMax: number, clock: Pick<Clock, "after">) {
    this.#bytesMax = bytesMax;
    this.#clock = clock;
  }

  get isAwaited(): boolean {
    return this.#waiting.size > 0;
  }

  add(upload: Upload): void {
    this.#waiting.add(upload);
    this.#admit();
    if (!this.isAwaited) return;
    this.pauses++;
    this.#checkLater();
  }

  #checkLater(): void {
    if (!this.#isCheckDue) this.#clock.after(checkMs, () => this.#check());
    this.#isCheckDue = true;
  }

  remove(upload: Upload): void {
    if (this.#next === upload) this.#next = undefined;
    if (this.#admitted.delete(upload)) this.reservedBytes -= upload.bytes;
    else if (!this.#waiting.delete(upload)) this.overdueBytes -= upload.bytes;
    this.#admit();
  }

  #admit(): void {
    while (this.isAwaited) {
      const next = (this.#next ??= this.#choose());
      if (this.reservedBytes > 0 && this.reservedBytes + next.bytes > this.#bytesMax) return;
      this.#next = undefined;
      this.#waiting.delete(next);
      this.#admitted.add(next);
      this.reservedBytes += next.bytes;
      next.start();
    }
  }

  #choose(): Upload {
    let [next] = this.#waiting;
    this.#prefersShort = !this.#prefersShort;
    if (this.#prefersShort)
      for (const one of this.#waiting) if (one.bytes < next!.bytes) next = one;
    return next!;
  }

  #check(): void {
    this.#isCheckDue = false;
    if (!this.isAwaited) return;
    this.#checkLater();
    for (const upload of Array.from(this.#admitted).filter((one) => one.checkIsSlow())) {
      if (this.overdueBytes > 0 && this.overdueBytes + upload.bytes > this.#bytesMax) {
        upload.refuse();
        continue;
      }
      this.#admitted.delete(upload);
      this.reservedBytes -= upload.bytes;
      this.overdueBytes += upload.bytes;
    }
    this.#admit();
  }
}

export interface UploadHost {
  readonly uploads: Uploads;
  /** Runs one step of one long request in each round of the event loop. */
  readonly later: (step: () => void) => void;
}

/** Decides when one exchange is read from. */
export class Upload {
  /** The reserved bytes. */
  bytes = 0;
  readonly #host: UploadHost;
  readonly #exchange: Exchange;
  readonly #onSlow: () => void;
  #state: "free" | "waiting" | "reading" | "whole" = "free";
  #isYielding = false;
  #isHeldBack = false;
  #isPaused = false;
  #checks = 0;
  #silentChecks = 0;

  /** `onSlow` must end the call. */
  constructor(host: UploadHost, exchange: Exchange, onSlow: () => void) {
    this.#host = host;
    this.#exchange = exchange;
    this.#onSlow = onSlow;
  }

  /** Reads no more until `bytes` are reserved. */
  reserve(bytes: number): void {
    if (this.#state !== "free") return;
    this.bytes = bytes;
    this.#state = "waiting";
    this.#checks = 0;
    this.#silentChecks = 0;
    this.#host.uploads.add(this);
    this.#update();
  }

  /** Bytes have arrived. Scanning them takes time, so the next ones wait for a later round. */
  progress(): void {
    this.#silentChecks = 0;
    if (this.#state !== "reading" || this.#isYielding) return;
    this.#isYielding = true;
    this.#update();
    this.#host.later(() => {
      this.#isYielding = false;
      this.#update();
    });
  }

  /** The request has arrived. Its reservation stays. */
  complete(): void {
    if (this.#state === "waiting") this.release();
    if (this.#state === "reading") this.#state = "whole";
  }

  /** May be called more than once. */
  release(): void {
    if (this.#state === "free") return;
    this.#state = "free";
    this.#exchange.expect?.(0);
    this.#host.uploads.remove(this);
    this.#update();
  }

  /** Pauses or resumes reading, when the handler stops or starts taking requests. */
  holdBack(isHeldBack: boolean): void {
    this.#isHeldBack = isHeldBack;
    this.#update();
  }

  start(): void {
    this.#state = "reading";
    this.#exchange.expect?.(this.bytes);
    this.#update();
  }

  checkIsSlow(): boolean {
    if (this.#state !== "reading" || this.#isYielding) return false;
    const checksMax = graceChecks + this.bytes / slowestBytesPerCheck;
    return ++this.#silentChecks > silentChecksMax || ++this.#checks > checksMax;
  }

  refuse(): void {
    this.release();
    this.#onSlow();
  }

  #update(): void {
    const isPaused = this.#state === "waiting" || this.#isYielding || this.#isHeldBack;
    if (isPaused === this.#isPaused) return;
    this.#isPaused = isPaused;
    if (isPaused) this.#exchange.pause();
    else this.#exchange.resume();
  }
}
