import type { DiskFile } from "../host/index.ts";
import type { Committed } from "./commit.ts";
import type { PageSums } from "./pages/page-sums.ts";

/**
 * The two syncs of a commit. The pages and their checksums must be durable before the meta page is
 * written, and the meta page before the commit is reported. With `noSync`, nothing is synced, and
 * the callbacks are called at once.
 */
export class CommitSync {
  readonly #file: DiskFile;
  readonly #sums: PageSums | undefined;
  readonly #noSync: boolean;

  constructor(file: DiskFile, sums: PageSums | undefined, { noSync }: { noSync?: boolean }) {
    this.#file = file;
    this.#sums = sums;
    this.#noSync = noSync === true;
  }

  /** Syncs the pages and the checksums in parallel, off this thread. */
  pages(done: Committed): void {
    const sums = this.#sums;
    if (this.#noSync) {
      sums?.settle();
      return done(undefined);
    }
    if (sums === undefined) return this.#file.sync(done);
    let left = 2;
    let failure: Error | undefined;
    const one: Committed = (error) => {
      failure ??= error;
      if (--left === 0) done(failure);
    };
    this.#file.sync(one);
    sums.sync(one);
  }

  /** Syncs the meta page, off this thread. */
  meta(done: Committed): void {
    if (this.#noSync) done(undefined);
    else this.#file.sync(done);
  }

  /** Like `pages`, but blocks this thread. */
  pagesNow(): void {
    if (this.#noSync) return this.#sums?.settle();
    this.#file.syncNow();
    this.#sums?.syncNow();
  }

  /** Like `meta`, but blocks this thread. */
  metaNow(): void {
    if (!this.#noSync) this.#file.syncNow();
  }
}
