// Remembers which content a watcher has last reloaded. The output cannot tell, because others may
// write it too. No problem with the record stops a render.
import { createHash } from "node:crypto";
import { constants } from "node:fs";
import { open } from "node:fs/promises";
import { join, resolve } from "node:path";
import { escapeForTerminal } from "../../../base/index.ts";
import type { Call } from "../../../io/command-line/index.ts";
import { ignoreMissing, writePrivateFile } from "./replace-file.ts";
import { stateDirectory } from "./state-directory.ts";

/** Differs from every digest, so it always leads to a reload. */
export const unknown = "unknown";
/** Marks a digest whose content has passed the check, but has not been reloaded. */
const checkedPrefix = "checked:";
export const recordBytesMax = 256;

export const digestOf = (content: Uint8Array | string): string =>
  createHash("sha256").update(content).digest("hex");

/** The flags keep a link or a named pipe from redirecting or blocking the read. */
export async function readRegularFile(path: string, bytesMax = Infinity): Promise<Buffer> {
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

interface Reloaded {
  /** The digest of the content. */
  readonly content: string;
  /** The digest of the watcher's reload command. */
  readonly command: string;
}

const lineOf = ({ content, command }: Reloaded): string => `${content} ${command}\n`;

async function readRecord(path: string): Promise<Reloaded | undefined> {
  const bytes = await readRegularFile(path, recordBytesMax)
    .catch(ignoreMissing)
    .catch(() => unknown);
  if (bytes === undefined) return undefined;
  const [content = unknown, command = unknown] = String(bytes).trim().split(" ");
  return { content, command };
}

/** @throws if no directory can be used. Only a watcher creates one. */
export async function recordPathOf(
  { environment, flags }: Call,
  output: string,
  kind: "reloaded" | "checked",
): Promise<string> {
  const directory = await stateDirectory({ environment, output, mayCreate: flags.bool("watch") });
  // The name does not follow links, so that the record is still found after a deployment moves one.
  return join(directory, `${digestOf(resolve(flags.string("output")))}.${kind}`);
}

/** `output` is the path after following symbolic links. No method throws. */
export class ReloadRecord {
  readonly #call: Call;
  readonly #isWatcher: boolean;
  readonly #command: string;
  /** Undefined if this process keeps no record. */
  #reloaded: Reloaded | undefined;
  #hasWarned = false;
  #hasSeenOtherCommand = false;

  constructor(call: Call) {
    this.#call = call;
    this.#isWatcher = call.flags.bool("watch");
    this.#command = digestOf(call.flags.string("reload"));
    if (this.#isWatcher) this.#reloaded = { content: unknown, command: this.#command };
  }

  /** Only a watcher creates a record. A single render updates it, because its reload also reaches the program. */
  async load(output: string): Promise<void> {
    const stored = await this.#pathOf(output).then(readRecord, () => undefined);
    if (!this.#isWatcher) {
      this.#reloaded = stored;
      return;
    }
    // Without a record the file counts as reloaded, or an upgrade would restart every program.
    const content = stored?.content ?? (await digestOfFile(output));
    if (stored === undefined && content !== unknown)
      this.#call.err(
        `there is no record of the last reload of ${this.#name}, so the existing file counts as reloaded. ` +
          "If the program started before that file was written, reload it by hand\n",
      );
    this.#reloaded = { content, command: this.#command };
    await this.save(output);
  }

  needsReload(digest: string): boolean {
    return this.#isWatcher && this.#reloaded?.content !== digest;
  }

  /** Call it when the program may get other content, as in a reload that could fail or be killed. */
  forget(output: string): Promise<void> {
    return this.remember(output, unknown);
  }

  get checked(): string | undefined {
    return this.#reloaded?.content.split(checkedPrefix)[1];
  }

  async rememberChecked(output: string, digest: string): Promise<void> {
    if (this.#isWatcher) await this.remember(output, checkedPrefix + digest);
  }

  async remember(output: string, digest: string): Promise<void> {
    if (this.#reloaded === undefined) return;
    const { command } = this.#reloaded;
    // The success of another command does not prove that the watcher's program has the content.
    const content = command === this.#command ? digest : unknown;
    this.#reloaded = { content, command };
    await this.save(output);
  }

  /** Writes the record unless it is current. It is private, because a digest lets a reader test guesses of a secret. */
  async save(output: string): Promise<void> {
    if (this.#reloaded === undefined) return;
    const line = lineOf(this.#reloaded);
    try {
      const path = await this.#pathOf(output);
      const stored = await readRecord(path);
      if (stored !== undefined) this.#warnOfOtherCommand(stored);
      if (stored === undefined || lineOf(stored) !== line) await writePrivateFile(path, line);
    } catch (error) {
      if (this.#hasWarned) return;
      this.#hasWarned = true;
      this.#call.err(
        `warning: cannot record reloads: ${escapeForTerminal((error as Error).message)}. ` +
          "The next start may miss or repeat a reload. Set XDG_STATE_HOME to a writable directory\n",
      );
    }
  }

  /** Watchers of one file share its record, so the reload of one would count for the other too. */
  #warnOfOtherCommand({ command }: Reloaded): void {
    if (!this.#isWatcher || this.#hasSeenOtherCommand) return;
    if (command === this.#command || command === unknown) return;
    this.#hasSeenOtherCommand = true;
    this.#call.err(
      `warning: a watcher with another --reload command has recorded the last reload of ${this.#name}. ` +
        "If this command's program may lack that content, reload it by hand. Run only one watcher for each file\n",
    );
  }

  get #name(): string {
    return escapeForTerminal(this.#call.flags.string("output"));
  }

  #pathOf(output: string): Promise<string> {
    return recordPathOf(this.#call, output, "reloaded");
  }
}
