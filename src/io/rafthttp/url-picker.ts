// Picks which of a member's URLs to dial: the last that worked, or else the next (urlpick.go).
import { assert } from "../../base/index.ts";

export class UrlPicker {
  #urls: readonly string[];
  #picked = 0;

  constructor(urls: readonly string[]) {
    assert(urls.length > 0, "a member has a URL");
    this.#urls = urls;
  }

  update(urls: readonly string[]): void {
    assert(urls.length > 0, "a member has a URL");
    this.#urls = urls;
    this.#picked = 0;
  }

  pick(): string {
    return this.#urls[this.#picked]!;
  }

  /** Moves on to the next URL, unless another failure has done so already. */
  unreachable(url: string): void {
    if (url === this.pick()) this.#picked = (this.#picked + 1) % this.#urls.length;
  }
}
