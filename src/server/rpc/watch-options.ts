// What the Watch service is given by its member.
import type { ResponseHeader } from "../../core/proto/index.ts";
import type { CallUsage, ServerCall } from "../../io/grpc/index.ts";
import type { WatchHub } from "../../core/mvcc/watch/index.ts";
import type { EventPace } from "./event-pace.ts";
import type { ReadPace } from "./read-pace.ts";
import type { LeaderStreams } from "./leader-streams.ts";

/** The failpoint by which fault tests delay streams. It is reached before each response with events. */
export interface WatchFailpoints {
  /** `sleep` is called when the stream is to wait for so long. */
  reach(name: "beforeSendWatchResponse", sleep: (ms: number) => void): void;
  after(ms: number, fn: () => void): void;
}

export interface WatchServiceOptions {
  readonly hub: WatchHub;
  /** The newest revision of the store: what acknowledgements and cancellations bear. */
  readonly currentRevision: () => number;
  /** The header of a response at a revision, 0 included. */
  readonly header: (revision: number) => ResponseHeader;
  /**
   * Why the caller may not read [key, rangeEnd), one of `watchCancelReasons`; undefined when he may.
   * Asked once, at creation; a permission lost later ends no watch.
   */
  readonly checkPermission: (
    call: ServerCall,
    key: Uint8Array,
    rangeEnd: Uint8Array,
  ) => string | undefined;
  readonly leaderStreams: Pick<LeaderStreams, "add" | "remove">;
  /** From this size on a response to a watcher that allows it is split: the receive limit. */
  readonly fragmentBytesMax: number;
  readonly failpoints?: WatchFailpoints | undefined;
  /** With this much unread on all streams, each stops when its transport says so. */
  readonly heldBytesMax?: number | undefined;
  /** Long responses take turns here. */
  readonly pace: ReadPace;
  /** Limits the events of heavy watchers under contention. */
  readonly eventPace?: EventPace;
  /** etcd counts each previous value of an event in etcd_mvcc_range_total. */
  readonly countRanges?: (count: number) => void;
  /** The account under which a watcher of this key counts. */
  readonly usageOf?: ((call: ServerCall, key: Uint8Array) => CallUsage) | undefined;
  /** A request of no kind this version knows; it is otherwise ignored. */
  readonly onUnknownRequest?: (call: ServerCall) => void;
}
