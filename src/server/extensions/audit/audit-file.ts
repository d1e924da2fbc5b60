// Appends lines of JSON in the background, and rotates FILE to FILE.1, FILE.2 and so on.
import { terminalSafeJson } from "../../../base/index.ts";
import {
  type Cancel,
  type Clock,
  isDiskError,
  type LineFiles,
  type Log,
} from "../../../io/host/index.ts";

export interface AuditOptions {
  readonly path: string;
  readonly fileBytesMax: number;
  /** Rotated files that are kept; at least 1. */
  readonly backupsMax: number;
}

interface Ports {
  readonly clock: Clock;
  readonly files: LineFiles;
  readonly log: Log;
}

const waitingCharactersMax = 8 * 1024 * 1024;
const batchCharacters = 256 * 1024;
const flushMs = 50;
/** How long a hung volume may delay the member's start, or its stop. */
const waitMsMax = 5000;

/**
 * All runs of a member share one, so that a write which hangs through a repair stays ahead of the
 * next run's writes.
 */
export class AuditFile {
  /** Lines lost since the start. */
  dropped = 0;
  readonly #options: AuditOptions;
  readonly #ports: Ports;
  readonly #waiting: string[] = [];
  #waitingCharacters = 0;
  /** How many of the lost lines have already been reported in the file itself. */
  #reported = 0;
  /** Set from when a flush is planned until it has ended. */
  #cancelFlush: Cancel | undefined;
  #lastTask: Promise<unknown> = Promise.resolve();
  #state: "new" | "open" | "closed" = "new";

  constructor(options: AuditOptions, ports: Ports) {
    this.#options = options;
    this.#ports = ports;
  }

  /** The first time, it rejects if the file cannot be written. */
  async open(): Promise<void> {
    const isFirst = this.#state === "new";
    this.#state = "open";
    if (isFirst) await this.#waitFor(() => this.#ports.files.appendLines(this.#options.path, ""));
  }

  append(fields: object): void {
    if (this.#state !== "open") return;
    if (this.#waitingCharacters >= waitingCharactersMax)
      return this.drop(1, "its disk is too slow");
    const line = this.#lineOf(fields);
    this.#waiting.push(line);
    this.#waitingCharacters += line.length;
    this.#flushSoon();
  }

  /** Writes the queued lines. */
  async close(): Promise<void> {
    const { files } = this.#ports;
    this.#state = "closed";
    this.#cancelFlush?.();
    await this.#waitFor(async () => {
      await this.#flush();
      // A file that is gone has nothing to sync, and a failed write has been reported.
      await files.sync(this.#options.path).catch(() => {});
      files.release();
    });
  }

  /** Runs `task` after all earlier ones. */
  #queue(task: () => Promise<void>): Promise<void> {
    const done = this.#lastTask.then(task);
    this.#lastTask = done.catch(() => {});
    return done;
  }

  /** A task that takes too long continues in the background. */
  async #waitFor(task: () => Promise<void>): Promise<void> {
    const { clock, log } = this.#ports;
    const { promise: timeout, resolve } = Promise.withResolvers<void>();
    const cancel = clock.after(waitMsMax, () => {
      log.error("the audit log does not respond", { path: this.#options.path });
      resolve();
    });
    await Promise.race([this.#queue(task), timeout]).finally(cancel);
  }

  #lineOf(fields: object): string {
    return `${terminalSafeJson({ time: new Date(this.#ports.clock.wallMs()), ...fields })}\n`;
  }

  async #flush(): Promise<void> {
    while (this.#waiting.length > 0) {
      const lines = this.#takeBatch();
      const lost = this.dropped - this.#reported;
      try {
        await this.#write((lost > 0 ? this.#lineOf({ dropped: lost }) : "") + lines.join(""));
        this.#reported += lost;
      } catch (error) {
        // Clients can use up the descriptors, and that must not keep their calls out of the log.
        if (this.#state === "open" && isDiskError(error, "EMFILE")) {
          this.#waiting.unshift(...lines);
          this.#waitingCharacters += lines.join("").length;
          break;
        }
        this.drop(lines.length, error);
      }
      // Let a small batch wait for more lines, so that a busy member does not write after each
      // request.
      if (this.#state === "open" && this.#waitingCharacters < batchCharacters) break;
    }
    this.#cancelFlush = undefined;
    if (this.#waiting.length > 0) this.#flushSoon();
  }

  #flushSoon(): void {
    const flush = (): void => void this.#queue(() => this.#flush());
    this.#cancelFlush ??= this.#ports.clock.after(flushMs, flush);
  }

  #takeBatch(): string[] {
    let [count, characters] = [0, 0];
    while (count < this.#waiting.length && characters < batchCharacters) {
      characters += this.#waiting[count++]!.length;
    }
    this.#waitingCharacters -= characters;
    return this.#waiting.splice(0, count);
  }

  async #write(text: string): Promise<void> {
    const { path, fileBytesMax } = this.#options;
    const { files } = this.#ports;
    const size = (await files.sizeOf(path)) ?? 0;
    // One more byte may be needed to end a line that was cut short.
    const addedBytes = new TextEncoder().encode(text).length + 1;
    if (size > 0 && size + addedBytes > fileBytesMax) await this.#rotate();
    await files.appendLines(path, text);
  }

  async #rotate(): Promise<void> {
    const { path, backupsMax } = this.#options;
    const { files } = this.#ports;
    const nameAt = (age: number): string => (age === 0 ? path : `${path}.${age}`);
    let age = 1;
    while (age < backupsMax && (await files.sizeOf(nameAt(age))) !== undefined) age++;
    for (; age > 0; age--) await files.rename(nameAt(age - 1), nameAt(age));
  }

  /** Counts lost lines, and logs the first loss of a series. */
  drop(lines: number, error: unknown): void {
    if (this.dropped === this.#reported) {
      this.#ports.log.error("the audit log is dropping lines", { path: this.#options.path, error });
    }
    this.dropped += lines;
  }
}
