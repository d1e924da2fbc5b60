// What a watch stream knows of each of its watches.
import type { WatchCreateRequest, WatchResponse } from "../../core/proto/codecs/index.ts";
import { CallError } from "../wire/index.ts";
import { SeenHistory } from "./rollback.ts";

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
  /** The stream has broken. The watch goes on with the next one, unless it removes itself. */
  onInterrupted(): void;
  /** The last callback. It has the response if the server has canceled the watch. */
  onFailed(error: CallError, response?: WatchResponse): void;
}
