// core/mvcc/watch: delivers changes to watchers. It reads history from the store and never changes it.
//
// A watcher gets every matching change from its start revision on: once, in order, in whole revisions
// (W1 to W15 in docs/simulation.md). If compaction removed what it needs, it is cancelled. A watcher whose
// client does not read keeps only the revision to resume from. It uses no more memory and slows no writer.
//
// How its driver (server/member) calls it:
// 1. `hub.publish(revision, events)` after each applied write, before anything else sees the store;
// 2. `hub.flush()` at the end of the turn, when all writes of the turn are published;
// 3. `hub.catchUp(budget)` once each turn, and turns go on while it returns true; `onWork` asks for
//    a turn when there was nothing to do before;
// 4. `hub.tick(nowMs)` each turn, for progress notifications (a clock that never goes back, such as
//    the monotonic one); `onWork(inMs)` asks for a turn when the next is due;
// 5. `hub.storeReplaced()` after a snapshot was installed and the store serves it;
// 6. `hub.deferred.keepHistory(store, revision)` before each compaction.
// `server/rpc` opens a stream per client stream, acknowledges what `create` and `cancel` return,
// and tells the stream when its client reads again (`drained`) and when it is gone (`close`).
//
// Memory: about 300 bytes a watcher and 800 a stream with its sink; besides, what one turn publishes
// until `flush`, at most 4 MiB and one revision, shared by all, and 1 MiB and one revision for a
// slice of history. What a stream may hold unsent is its sink's to decide.
export type { StoreEvent } from "../store-event.ts";
export type { EventRun } from "./event-run.ts";
export { WatchHub } from "./hub.ts";
export type { WatchSink, WatchSource } from "./source.ts";
export type { WatchId } from "./watch-id.ts";
export type { WatchStream } from "./stream.ts";
export { IntervalTree } from "./interval-tree.ts";
