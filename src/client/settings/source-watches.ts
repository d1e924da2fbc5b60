// The watches of a program's settings, which tell whether its last read is still current.
import type { Source } from "../../settings/index.ts";
import type { Scope, Target } from "../keys.ts";
import type { Session } from "../session.ts";
import { Watch, type WatchOptions } from "../watch/watch.ts";
import { targetOfSource } from "./source-keys.ts";

interface WatchesDeps {
  readonly session: Session;
  readonly scope: Scope;
  /** Called if the cluster refuses a watch. */
  readonly onRefused: () => void;
}

export class SourceWatches {
  readonly #deps: WatchesDeps;
  /** The last watch that was created for each source. */
  readonly #created = new Map<string, Watch>();
  /** For each source of the last read, the watch that existed before it began, and so misses no later change. */
  #covering: readonly (Watch | undefined)[] = [undefined];

  constructor(deps: WatchesDeps) {
    this.#deps = deps;
  }

  /** True if each source had a watch before the last read, which is still open on a healthy member. */
  get areCurrent(): boolean {
    return this.#covering.every((watch) => watch?.isCurrent === true);
  }

  /** Starts a watch that ends when its stream breaks. As for a view, only a new read is sure to notice a restore. */
  watch(target: Target, options: WatchOptions = {}): Watch {
    const { session, scope, onRefused } = this.#deps;
    const watch = new Watch(session.watches, scope, target, options, "fail");
    watch.ready.then(() => this.#created.set(JSON.stringify(target), watch), onRefused);
    return watch;
  }

  /** Call this before a read, and the returned function once its result is in effect. */
  beginRead(): (sources: readonly Source[]) => void {
    const created = new Map(this.#created);
    return (sources) => {
      const ids = sources.map((source) => JSON.stringify(targetOfSource(source)));
      this.#covering = ids.map((id) => created.get(id));
      for (const id of created.keys()) if (!ids.includes(id)) this.#created.delete(id);
    };
  }
}
