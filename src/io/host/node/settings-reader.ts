// Reads the files of settings that a serving member follows. They share a thread. A read that hangs
// keeps that thread, and the other files get a new one, so there is at most one more for each path.
import { type ReadSettings, settingsBytesMax, settingsText } from "../background-files.ts";
import type { Clock } from "../clock.ts";
import { FileThread } from "./file-thread.ts";

const readMsMax = 5000;

export class SettingsReader {
  readonly #clock: Clock;
  readonly #thread = new FileThread();
  /** The reads that have not returned. A second read of a path shares the first one's outcome. */
  readonly #reads = new Map<string, Promise<string>>();
  #last: Promise<unknown> = Promise.resolve();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  readonly read: ReadSettings = (path) => {
    const running = this.#reads.get(path);
    if (running !== undefined) return running;
    const text = this.#last.then(() => this.#read(path)).then((bytes) => settingsText(bytes, path));
    this.#reads.set(path, text);
    this.#last = text.catch(() => {});
    return text;
  };

  /** Ends the thread after the reads that have begun. */
  release(): void {
    this.#last = this.#last.then(() => this.#thread.release());
  }

  #read(path: string): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      const cancel = this.#clock.after(readMsMax, () => {
        this.#thread.release();
        reject(new Error(`${path} does not respond`));
      });
      void this.#thread
        .read(path, settingsBytesMax + 1)
        .finally(() => {
          cancel();
          this.#reads.delete(path);
        })
        .then(resolve, reject);
    });
  }
}
