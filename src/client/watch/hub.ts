// Assigns a client's watches to streams. New watches share one stream. Older streams stay open if their
// token has expired.
import type { ClientHost, Wire } from "../wire/index.ts";
import { WatchStream } from "./watch-stream.ts";
import type { Watcher } from "./watcher.ts";

export class ClientWatchHub {
  readonly host: ClientHost;
  readonly wire: Wire;
  readonly #streams = new WeakMap<Watcher, WatchStream>();
  #newest: WatchStream | undefined;
  readonly #absence = { untilMs: -Infinity };

  constructor(wire: Wire) {
    this.host = wire.host;
    this.wire = wire;
  }

  /** Starts a watch, or resumes one that was removed. */
  add(watcher: Watcher): void {
    if (this.#newest?.acceptsWatchers === true) {
      this.#streams.set(watcher, this.#newest);
      return this.#newest.add(watcher);
    }
    const handOver = (refused: Watcher): void => this.add(refused);
    this.#newest = new WatchStream(this.wire, watcher, handOver, this.#absence);
    this.#streams.set(watcher, this.#newest);
    void this.#newest.run();
  }

  remove(watcher: Watcher): void {
    this.streamOf(watcher)?.remove(watcher);
  }

  streamOf(watcher: Watcher): WatchStream | undefined {
    return this.#streams.get(watcher);
  }
}
