// SIGSTOP and SIGCONT imitate a container's processor limit, so that a bench needs no right to make control groups.
import type { ChildProcess } from "node:child_process";

/** The default period of a container's limit. */
const periodMs = 100;

/** Lets processes run only at the beginning of each period. */
export class DutyCycle implements Disposable {
  readonly #children: ChildProcess[] = [];
  readonly #timer: NodeJS.Timeout;

  constructor(percent: number) {
    const never = new Int32Array(new SharedArrayBuffer(4));
    this.#timer = setInterval(() => {
      this.#signal("SIGCONT");
      // A timer would be late by a large part of so short a time.
      Atomics.wait(never, 0, 0, (periodMs * percent) / 100);
      this.#signal("SIGSTOP");
    }, periodMs);
  }

  add(child: ChildProcess): void {
    child.kill("SIGSTOP");
    this.#children.push(child);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#signal("SIGCONT");
  }

  #signal(signal: NodeJS.Signals): void {
    for (const child of this.#children) child.kill(signal);
  }
}
