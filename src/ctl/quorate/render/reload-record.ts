// Remembers which content a watcher has last reloaded. The output cannot tell, because others may
// write it too. The record is a hidden file next to the output, and no problem with it stops a render.
import { createHash } from "node:crypto";
import { constants } from "node:fs";
import { lstat, open, stat } from "node:fs/promises";
import { escapeForTerminal } from "../../../base/index.ts";
import { ignoreMissing, siblingOf, writeWithAccessOf } from "./replace-file.ts";

/** Differs from every digest, so it always leads to a reload. */
const unknown = "unknown";
const recordBytesMax = 256;

export const digestOf = (content: Uint8Array | string): string =>
  createHash("sha256").update(content).digest("hex");

/** The flags keep a link or a named pipe from redirecting or blocking the read. */
async function readRegularFile(path: string, bytesMax = Infinity): Promise<Buffer> {
  const file = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const stats = await file.stat();
    if (!stats.isFile() || stats.size > bytesMax) throw new Error("unexpected type or size");
    return await file.readFile();
  } finally {
    await file.close();
  }
}

export const digestOfFile = (path: string): Promise<string> =>
  readRegularFile(path).then(digestOf, () => unknown);

const recordPathOf = (output: string): string => siblingOf(output, "reloaded");

/** The digests of the reloaded content, and of the watcher's reload command. */
interface Digests {
  readonly content: string;
  readonly command: string;
}

async function readRecord(output: string): Promise<Digests | undefined> {
  const bytes = await readRegularFile(recordPathOf(output), recordBytesMax)
    .catch(ignoreMissing)
    .catch(() => unknown);
  if (bytes === undefined) return undefined;
  const [content = unknown, command = unknown] = String(bytes).trim().split(" ");
  return { content, command };
}

interface RecordOptions {
  readonly command: string;
  readonly isWatcher: boolean;
  readonly warn: (message: string) => void;
}

/** Each method takes the path of the output, after following symbolic links. None throws. */
export class ReloadRecord {
  readonly #options: RecordOptions;
  readonly #command: string;
  /** Undefined if this process keeps no record. */
  #digests: Digests | undefined;
  #hasWarned = false;

  constructor(options: RecordOptions) {
    this.#options = options;
    this.#command = digestOf(options.command);
    if (options.isWatcher) this.#digests = { content: unknown, command: this.#command };
  }

  /** Only a watcher creates a record. A single render updates it, because its reload also reaches the program. */
  async load(output: string): Promise<void> {
    const stored = await readRecord(output);
    if (!this.#options.isWatcher) {
      this.#digests = stored;
      return;
    }
    // Without a record the file counts as reloaded, or an upgrade would restart every program.
    const content = stored?.content ?? (await digestOfFile(output));
    this.#digests = { content, command: this.#command };
    await this.save(output);
  }

  needsReload(content: Uint8Array): boolean {
    return this.#options.isWatcher && this.#digests?.content !== digestOf(content);
  }

  /** Call it before a reload. After one that fails or is killed, the program may have either content. */
  forget(output: string): Promise<void> {
    return this.remember(output, unknown);
  }

  async remember(output: string, digest: string): Promise<void> {
    if (this.#digests === undefined) return;
    const { command } = this.#digests;
    // The success of another command does not prove that the watcher's program has the content.
    this.#digests = { content: command === this.#command ? digest : unknown, command };
    await this.save(output);
  }

  /** Writes the record unless it is current. It is protected like the output, because a digest lets a reader test guesses of a secret. */
  async save(output: string): Promise<void> {
    if (this.#digests === undefined) return;
    const { content, command } = this.#digests;
    const path = recordPathOf(output);
    try {
      const wanted = await stat(output).catch(ignoreMissing);
      if (wanted?.isFile() !== true) return;
      const actual = await lstat(path).catch(ignoreMissing);
      const hasSameAccess =
        actual?.uid === wanted.uid &&
        actual.gid === wanted.gid &&
        (actual.mode & 0o777) === (wanted.mode & 0o777);
      const stored = await readRecord(output);
      if (hasSameAccess && stored?.content === content && stored.command === command) return;
      await writeWithAccessOf(output, { path, content: Buffer.from(`${content} ${command}\n`) });
    } catch (error) {
      if (this.#hasWarned) return;
      this.#hasWarned = true;
      const cause = (error as Error).message.split(",")[0];
      const message = `cannot write ${path}: ${cause}. The next start may miss or repeat a reload`;
      this.#options.warn(escapeForTerminal(message));
    }
  }
}
