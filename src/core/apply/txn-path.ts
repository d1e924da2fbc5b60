/** Yields the chosen branches, in the order in which the nested transactions run. */
export class PathReader {
  readonly #path: readonly boolean[];
  #at = 0;

  constructor(path: readonly boolean[]) {
    this.#path = path;
  }

  next(): boolean {
    return this.#path[this.#at++]!;
  }

  rewind(): void {
    this.#at = 0;
  }
}
