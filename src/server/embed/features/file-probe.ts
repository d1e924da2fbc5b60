// Finds out whether files respond, before the member's thread reads them. They may be on a network
// volume, where any call can hang.
import { open } from "node:fs/promises";
import { mayBlockExit, nodeClock } from "../../../io/host/node/index.ts";

/** The doctor waits 5 s for a scrape, and must still get its response. */
const openMsMax = 3000;

export interface NamedFile {
  readonly flag: string;
  readonly path: string;
}

export class FileProbe {
  /** The file for which the running probe has waited too long. */
  hung: NamedFile | undefined;
  readonly #files: readonly NamedFile[];
  /** Only one probe runs at a time, so it takes at most one thread of the pool that syncs the log. */
  #running: Promise<void> | undefined;

  constructor(files: readonly NamedFile[]) {
    this.#files = files;
  }

  /** Resolves when all files have responded, even with an error, or when `hung` is set. */
  check(): Promise<void> {
    if (this.#files.length === 0) return Promise.resolve();
    return (this.#running ??= new Promise((resolve) => void this.#openAll(resolve)));
  }

  async #openAll(resolve: () => void): Promise<void> {
    const forget = mayBlockExit(() => this.hung !== undefined);
    for (const file of this.#files) {
      const cancel = nodeClock.after(openMsMax, () => {
        this.hung = file;
        resolve();
      });
      // The reader reports any error.
      await open(file.path)
        .then((handle) => handle.close())
        .catch(() => {});
      cancel();
    }
    forget();
    this.hung = undefined;
    this.#running = undefined;
    resolve();
  }
}
