// A log file that is rotated before it grows too large, as lumberjack does for etcd. The old file
// gets a timestamp in its name, is optionally compressed, and is removed when it is too old or
// there are too many.
import {
  closeSync,
  createReadStream,
  createWriteStream,
  existsSync,
  fchmodSync,
  fchownSync,
  fstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  renameSync,
  statSync,
  unlinkSync,
  writeSync,
} from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { localTime } from "./local-time.ts";

export interface RotationOptions {
  readonly fileBytesMax: number;
  /** 0 keeps files whatever their age. */
  readonly ageDaysMax: number;
  /** 0 keeps all. */
  readonly backupsMax: number;
  readonly localTime: boolean;
  readonly compress: boolean;
}

const dayMs = 86_400_000;

export class RotatingFile {
  readonly #path: string;
  readonly #options: RotationOptions;
  readonly #nowMs: () => number;
  #file: number;
  #bytes: number;
  #compressing: Promise<void> = Promise.resolve();

  /** Appends to an existing file. Throws when it cannot be opened. */
  constructor(path: string, options: RotationOptions, nowMs: () => number) {
    this.#path = path;
    this.#options = options;
    this.#nowMs = nowMs;
    mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
    this.#file = openSync(path, "a", 0o600);
    this.#bytes = fstatSync(this.#file).size;
  }

  /** Throws if the write fails. A line is never split between files. */
  write(text: string): void {
    const length = Buffer.byteLength(text);
    if (this.#bytes > 0 && this.#bytes + length > this.#options.fileBytesMax) this.#turnOver();
    this.#bytes += writeSync(this.#file, text);
  }

  close(): void {
    closeSync(this.#file);
  }

  /** Resolves when no file is being compressed. */
  settled(): Promise<void> {
    return this.#compressing;
  }

  /**
   * Rotates the file. The old descriptor is closed only after it has been replaced, because its
   * number can then be reused for another file.
   */
  #turnOver(): void {
    const old = this.#file;
    // Somebody may have deleted or moved the file.
    const backup = existsSync(this.#path) ? this.#backupPath() : undefined;
    if (backup !== undefined) renameSync(this.#path, backup);
    this.#file = openSync(this.#path, "a", 0o600);
    this.#bytes = 0;
    copyAccess(old, this.#file);
    closeSync(old);
    if (backup !== undefined && this.#options.compress)
      this.#compressing = this.#compressing.then(() => compress(backup));
    this.#removeOld();
  }

  /**
   * Returns a name like name-2006-01-02T15-04-05.000.log. If it is taken, the next millisecond is
   * used.
   */
  #backupPath(): string {
    const { folder, stem, extension } = partsOf(this.#path);
    for (let ms = this.#nowMs(); ; ms++) {
      const path = join(folder, `${stem}-${timeText(ms, this.#options.localTime)}${extension}`);
      if (!existsSync(path) && !existsSync(`${path}.gz`)) return path;
    }
  }

  #removeOld(): void {
    const { ageDaysMax, backupsMax, localTime: isLocal } = this.#options;
    if (ageDaysMax === 0 && backupsMax === 0) return;
    const { folder, stem, extension } = partsOf(this.#path);
    const oldest = timeText(this.#nowMs() - ageDaysMax * dayMs, isLocal);
    const backups = readdirSync(folder)
      .map((file) => ({ file, time: backupTime(file, stem, extension) }))
      .filter(({ time }) => time !== undefined)
      .toSorted((a, b) => (a.time! < b.time! ? 1 : -1));
    for (const [at, { file, time }] of backups.entries()) {
      const isTooMany = backupsMax > 0 && at >= backupsMax;
      const isTooOld = ageDaysMax > 0 && time! < oldest;
      if (isTooMany || isTooOld) unlinkSync(join(folder, file));
    }
  }
}

/**
 * Copies the mode and owner, so that whoever could read the old file, such as a log shipper, can
 * read the new one.
 */
function copyAccess(from: number, to: number): void {
  const { mode, uid, gid } = fstatSync(from);
  try {
    fchmodSync(to, mode & 0o777);
    fchownSync(to, uid, gid);
  } catch {
    // Only root may give a file away, and some file systems have no modes.
  }
}

function partsOf(path: string): { folder: string; stem: string; extension: string } {
  const extension = extname(path);
  return { folder: dirname(path), stem: basename(path, extension), extension };
}

/** Parses the time in a rotated file's name. Other files give undefined. */
function backupTime(file: string, stem: string, extension: string): string | undefined {
  const name = file.replace(/\.gz$/, "");
  if (!name.startsWith(`${stem}-`) || !name.endsWith(extension)) return undefined;
  const time = name.slice(stem.length + 1, name.length - extension.length);
  return /^\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d\.\d{3}$/.test(time) ? time : undefined;
}

function timeText(ms: number, isLocal: boolean): string {
  const time = isLocal ? localTime(ms).time : new Date(ms).toISOString().slice(0, -1);
  return time.replaceAll(":", "-");
}

/** Compresses off the main thread. A failure leaves the file as it is. */
async function compress(path: string): Promise<void> {
  try {
    const target = createWriteStream(`${path}.gz`, { mode: statSync(path).mode & 0o777 });
    await pipeline(createReadStream(path), createGzip(), target);
    unlinkSync(path);
  } catch {
    // The uncompressed file stays, so nothing is lost.
  }
}
