// The watches of a program's settings, which tell whether its last read is still current.
import type { Scope, Target } from "../keys.ts";
import type { Session } from "../session.ts";
import { Watch, type WatchOptions } from "../watch/watch.ts";

interface WatchesDeps {
  readonly session: Session;
  readonly scope: Scope;
  /** The number of different prefixes. */
  readonly count: number;
  /** Called if the cluster refuses a watch. */
  readonly onRefused: () => void;
}

export class SourceWatches {
  readonly #deps: WatchesDeps;
  /** The last watch that was created for each prefix. */
  readonly #created = new Map<string, Watch>();
  /** The watches that existed before the last read began, so that they miss no later change. */
  #covering: readonly Watch[] = [];

  constructor(deps: WatchesDeps) {
    this.#deps = deps;
  }

  /** True if each prefix had a watch before the last read. */
  get coverLastRead(): boolean {
    return this.#covering.length === this.#deps.count;
  }

  /** True if those watches are still open on a healthy member. */
  get areCurrent(): boolean {
    return this.coverLastRead && this.#covering.every(({ isCurrent }) => isCurrent);
  }

  /** Starts a watch that ends when its stream breaks. As for a view, only a new read is sure to notice a restore. */
  watch(target: Target, options: WatchOptions = {}): Watch {
    const { session, scope, onRefused } = this.#deps;
    const watch = new Watch(session.watches, scope, target, options, "fail");
    watch.ready.then(() => this.#created.set(JSON.stringify(target), watch), onRefused);
    return watch;
  }

  /** Call this before a read, and the returned function once its result is in effect. */
  beginRead(): () => void {
    const covering = [...this.#created.values()];
    return () => (this.#covering = covering);
  }
}
