// Keeps the head of a run, which says how far the run has been stored. A restore would otherwise take a run
// that has lost its last objects for a shorter one.
import { type Head, headName } from "../archive/names.ts";
import type { Context } from "./context.ts";

/** While changes keep coming, the head is written this often. One per batch would double the requests. */
const busyMs = 5000;
/** Heads pile up in a store that forbids removal, so they are rare there. */
const unremovedMs = 300_000;

export class HeadKeeper {
  readonly #context: Pick<Context, "archive" | "host">;
  /** The head that is not stored yet, and when its batch was stored. */
  #next: { head: Head; sinceMs: number } | undefined;
  #writtenAtMs = -Infinity;
  /** The last two heads are kept. A listing under way could otherwise miss both the old and the new one. */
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
