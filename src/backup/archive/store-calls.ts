// The operations that an archive performs on the backup storage. Their arguments and results are
// plain data, so that a writer can run them on another thread.
import { listAll, type ObjectStore } from "../store/object-store.ts";
import { listIncomplete, removeIncomplete } from "./incomplete-uploads.ts";
import { type ListOptions, listRecent, listStored, listTimelines } from "./listing.ts";
import type { Snapshot } from "./names.ts";
import { prune, type Pruning, removeTimeline } from "./retention.ts";
import { type ArchiveOptions, uploadTo } from "./upload.ts";

const callsOf = (store: ObjectStore, options: ArchiveOptions) => ({
  upload: uploadTo(store, options),
  get: (name: string) => store.get(name),
  remove: (name: string) => store.remove(name),
  folders: () => store.folders(),
  listAll: (prefix: string) => listAll(store, prefix),
  listStored: (prefix: string, how: ListOptions) => listStored(store, prefix, how),
  listTimelines: () => listTimelines(store),
  listRecent: (id: string) => listRecent(store, id),
  listIncomplete: (id: string) => listIncomplete(store, id),
  removeIncomplete: (snapshot: Snapshot) => removeIncomplete(store, snapshot),
  prune: (pruning: Pruning) => prune(store, pruning),
  removeTimeline: (id: string) => removeTimeline(store, id),
});

type Calls = ReturnType<typeof callsOf>;
export type StoreMethod = keyof Calls;

export interface StoreCalls {
  readonly location: string;
  call<Method extends StoreMethod>(
    method: Method,
    ...values: Parameters<Calls[Method]>
  ): ReturnType<Calls[Method]>;
}

/** Wraps a single untyped dispatch function as typed `StoreCalls`. */
export const storeCalls = (
  location: string,
  call: (method: StoreMethod, ...values: never[]) => Promise<unknown>,
): StoreCalls => ({ location, call: call as unknown as StoreCalls["call"] });

/** Makes the calls on this thread. */
export function localCalls(store: ObjectStore, options: ArchiveOptions): StoreCalls {
  const calls: Record<StoreMethod, (...values: never[]) => Promise<unknown>> = callsOf(
    store,
    options,
  );
  return storeCalls(store.location, (method, ...values) => calls[method](...values));
}
