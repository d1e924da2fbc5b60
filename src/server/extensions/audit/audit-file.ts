// Appends lines of JSON in the background, and rotates FILE to FILE.1, FILE.2 and so on.
import { terminalSafeJson } from "../../../base/index.ts";
import {
  type Cancel,
  type Clock,
  type Disk,
  type DiskFile,
  existsOn,
  type Log,
  parentDirectory,
  settled,
} from "../../../io/host/index.ts";

export interface AuditOptions {
  readonly path: string;
  readonly fileBytesMax: number;
  /** Rotated files that are kept; at least 1. */
  readonly backupsMax: number;
}

interface Ports {
  readonly clock: Clock;
  readonly disk: Disk;
  readonly log: Log;
}

const waitingCharactersMax = 8 * 1024 * 1024;
const batchCharacters = 256 * 1024;
const flushMs = 50;
const closeMsMax = 5000;
const newline = 0x0a;

export class AuditFile {
  /** Lines lost since the start. */
  dropped = 0;
  readonly #options: AuditOptions;
  readonly #ports: Ports;
  #file: DiskFile | undefined;
  /** A crash or a full disk has cut the file's last line short. */
  #isTorn = false;
  readonly #waiting: string[] = [];
  #waitingCharacters = 0;
  /** How many of the lost lines have already been reported in the file itself. */
  #reported = 0;
  #cancelFlush: Cancel | undefined;
  #flushing = Promise.resolve();
  #isClosed = false;

  /** Throws if the file cannot be opened. */
  constructor(options: AuditOptions, ports: Ports) {
    this.#options = options;
    this.#ports = ports;
    this.#open();
  }

  append(fields: object): void {
    if (this.#isClosed) return;
    if (this.#waitingCharacters >= waitingCharactersMax)
      return this.drop(1, "its disk is too slow");
    const line = this.#lineOf(fields);
    this.#waiting.push(line);
    this.#waitingCharacters += line.length;
    this.#flushSoon();
  }

  /** Writes the queued lines. A hung disk does not keep the member from stopping. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#cancelFlush?.();
    const { promise: timeout, resolve } = Promise.withResolvers<void>();
    const cancel = this.#ports.clock.after(closeMsMax, resolve);
    await Promise.race([this.#finish(), timeout]).finally(cancel);
  }

  async #finish(): Promise<void> {
    await this.#flushing;
    await this.#flush();
    const file = this.#file;
    if (file !== undefined) await new Promise((done) => file.sync(done));
    this.#release();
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
        this.drop(lines.length, error);
        this.#release();
      }
      // Let a small batch wait for more lines, so that a busy member does not write after each
      // request.
      if (!this.#isClosed && this.#waitingCharacters < batchCharacters) break;
    }
    this.#cancelFlush = undefined;
    if (this.#waiting.length > 0) this.#flushSoon();
  }

  #flushSoon(): void {
    this.#cancelFlush ??= this.#ports.clock.after(flushMs, () => {
      this.#flushing = this.#flush();
    });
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
    // Somebody may have moved or removed the file.
    if (this.#ports.disk.stat(path)?.size !== this.#file?.size()) this.#release();
    const bytes = new TextEncoder().encode(`\n${text}`);
    const size = this.#open().size();
    if (size > 0 && size + bytes.length > fileBytesMax) await this.#rotate();
    const file = this.#open();
    await settled((done) =>
      file.writeInBackground(bytes.subarray(this.#isTorn ? 0 : 1), file.size(), done),
    );
    this.#isTorn = false;
  }

  async #rotate(): Promise<void> {
    const { path, backupsMax } = this.#options;
    const { disk } = this.#ports;
    const nameAt = (age: number): string => (age === 0 ? path : `${path}.${age}`);
    this.#release();
    let age = 1;
    while (age < backupsMax && existsOn(disk, nameAt(age))) age++;
    // Freeing the oldest file's blocks takes time, so it happens in the background.
    const oldest = disk.open(nameAt(age), { create: true });
    await settled((done) => oldest.truncateInBackground(0, done)).finally(() => oldest.close());
    for (; age > 0; age--) disk.rename(nameAt(age - 1), nameAt(age));
  }

  #open(): DiskFile {
    if (this.#file !== undefined) return this.#file;
    const { path } = this.#options;
    this.#ports.disk.mkdir(parentDirectory(path));
    const file = (this.#file = this.#ports.disk.open(path, { create: true }));
    const last = Uint8Array.of(newline);
    // This also refuses a pipe or a terminal at the start: neither can be rotated.
    file.readInto(last, 0, 1, Math.max(0, file.size() - 1));
    this.#isTorn = last[0] !== newline;
    return file;
  }

  #release(): void {
    const file = this.#file;
    this.#file = undefined;
    try {
      file?.close();
    } catch (error) {
      this.drop(0, error);
    }
  }

  /** Counts lost lines, and logs the first loss of a series. */
  drop(lines: number, error: unknown): void {
    if (this.dropped === this.#reported) {
      this.#ports.log.error("the audit log is dropping lines", { path: this.#options.path, error });
    }
    this.dropped += lines;
  }
}
