// core/mvcc/watch: delivers changes to watchers. It reads history from the store and never changes
// it.
//
// A watcher gets every matching change from its start revision on, exactly once, in order and in
// whole revisions (W1 to W15 in docs/internals/simulation.md). It is cancelled if compaction has removed
// changes that it needs. If its client stops reading, the watcher keeps only the revision to resume
// from, so it uses no further memory and does not slow down writers.
//
// server/member drives the hub by calling:
//
// 1. `hub.publish(revision, events)` after each applied write, before anything else reads the
//    store.
// 2. `hub.flush()` at the end of the turn, when all its writes are published.
// 3. `hub.catchUp(budget)` once per turn, with further turns as long as it returns true. If work
//    appears while the hub is idle, `onWork` requests a turn.
// 4. `hub.tick(nowMs)` in each turn, with a monotonic time, for progress notifications.
//    `onWork(inMs)` requests a turn for when the next one is due.
// 5. `hub.storeReplaced()` after a snapshot has been installed and the store serves it.
// 6. `hub.deferred.keepHistory(store, revision)` before each compaction.
//
// server/rpc opens one stream for each client stream, and acknowledges the results of `create` and
// `cancel`. It calls `drained` when the client reads again, and `close` when the client is gone.
//
// A watcher takes about 300 bytes, and a stream with its sink about 800. The events that a turn
// publishes are shared by all watchers, and are held until `flush`: at most 4 MiB plus one
// revision. A slice of history takes at most 1 MiB plus one revision. Each sink decides how much
// its stream may buffer.
export type { StoreEvent } from "../store-event.ts";
export type { EventRun } from "./event-run.ts";
export { WatchHub } from "./hub.ts";
export type { WatchSink, WatchSource } from "./source.ts";
export type { WatchId } from "./watch-id.ts";
export type { WatchStream } from "./stream.ts";
export { IntervalTree } from "./interval-tree.ts";
