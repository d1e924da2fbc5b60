// Writes the head of a run: an empty object whose name says how far the run has been stored.
// Without a head, a restore could not tell a run that has lost its last objects from a shorter run.
import { type Head, headName } from "../archive/names.ts";
import type { Context } from "./context.ts";

/**
 * How often the head is written while changes keep arriving. Writing it after every batch would
 * double the number of requests.
 */
const busyMs = 5000;
/** How often the head is written if the storage forbids removal, so that old heads accumulate. */
const unremovedMs = 300_000;

export class HeadKeeper {
  readonly #context: Pick<Context, "archive" | "host">;
  /** The head that is not stored yet, and when its batch was stored. */
  #next: { head: Head; sinceMs: number } | undefined;
  #writtenAtMs = -Infinity;
  /**
   * The names of the stored heads. The last two are kept, because a listing in progress could
   * otherwise miss both the old head and the new one.
   */
  readonly #names: string[] = [];
  #canRemove = true;
  #writing = Promise.resolve();

  constructor(context: Pick<Context, "archive" | "host">) {
    this.#context = context;
  }

  /** Called after each batch is stored. */
  advance(head: Head): void {
    this.#next = { head, sinceMs: this.#context.host.clock.nowMs() };
  }

  /** Stores the head if it is old, or if no batch has followed the last one for over an interval. */
  async writeIfDue(intervalMs: number): Promise<void> {
    const nowMs = this.#context.host.clock.nowMs();
    const isIdle = nowMs - (this.#next?.sinceMs ?? nowMs) > 1.5 * intervalMs;
    const ageMs = nowMs - this.#writtenAtMs;
    if (this.#canRemove ? isIdle || ageMs >= busyMs : ageMs >= unremovedMs) await this.write();
  }

  write(): Promise<void> {
    const write = (): Promise<void> => this.#write();
    return (this.#writing = this.#writing.then(write, write));
  }

  async #write(): Promise<void> {
    const { archive, host } = this.#context;
    if (this.#next === undefined) return;
    const name = headName(this.#next.head);
    [this.#next, this.#writtenAtMs] = [undefined, host.clock.nowMs()];
    await archive.write(name, []);
    if (this.#names.push(name) <= 2) return;
    this.#canRemove = await archive.remove(this.#names.shift()!).then(
      () => true,
      () => false,
    );
  }
}
