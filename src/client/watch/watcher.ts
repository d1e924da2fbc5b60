// What a watch stream knows of each of its watches.
import type { WatchCreateRequest, WatchResponse } from "../../core/proto/codecs/index.ts";
import type { CallError } from "../wire/index.ts";
import type { SeenHistory } from "./rollback.ts";

export interface Watcher {
  /** The request without its start revision and id, which the stream sets. */
  readonly request: Partial<WatchCreateRequest>;
  /** Set for a watch that must end if the cluster no longer has this history when it resumes. */
  readonly seen: SeenHistory | undefined;
  /** The first revision that it has not seen, or 0 for the next one. The stream advances it. */
  nextRevision: number;
  onCreated(revision: number): void;
  /** Returns false if the watcher's buffer is full. It is then removed, and adds itself again later. */
  onEvents(response: WatchResponse): boolean;
  onProgress(response: WatchResponse): void;
  /** Called when the stream breaks. The watch continues on the next one, unless it removes itself. */
  onInterrupted(): void;
  /**
   * Called when the stream was rejected or broke with this error. Returns false if the watcher
   * gives up.
   */
  retriesAfter(error: CallError): boolean;
  /**
   * Called after the watcher was removed, which may add itself again. `response` is set if the
   * server cancelled the watch.
   */
  onFailed(error: CallError, response?: WatchResponse): void;
}

/** Resolves with true if a member soon confirms that a watch has had all events up to this revision. */
export type ProgressCheck = (revision: number) => Promise<boolean>;
