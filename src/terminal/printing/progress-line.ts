// A progress line on standard error, rewritten in place. It appears only on a terminal.

const leastBetweenMs = 100;

export class ProgressLine {
  readonly #isShown = process.stderr.isTTY;
  #lastMs = -Infinity;
  #width = 0;

  /** The text must fit on a line. */
  show(text: string): void {
    const nowMs = performance.now();
    if (!this.#isShown || nowMs - this.#lastMs < leastBetweenMs) return;
    this.#lastMs = nowMs;
    process.stderr.write(`\r${text.padEnd(this.#width)}`);
    this.#width = text.length;
  }

  /** Erases the line. */
  [Symbol.dispose](): void {
    if (this.#width > 0) process.stderr.write(`\r${" ".repeat(this.#width)}\r`);
    this.#width = 0;
  }
}

/** `[#####-----] 50%` */
export function bar(part: number): string {
  const width = 40;
  const done = Math.floor(Math.min(1, part) * width);
  return `[${"#".repeat(done)}${"-".repeat(width - done)}] ${Math.floor(Math.min(1, part) * 100)}%`;
}
