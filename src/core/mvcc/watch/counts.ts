/** The watch figures of the etcd_debugging_mvcc_* metrics. */
export interface WatchCounts {
  /** Open streams (watch_stream_total). */
  streams: number;
  /** Live watchers (watcher_total). */
  watchers: number;
  /** Watchers that are not synced (slow_watcher_total). */
  slowWatchers: number;
  /** Events handed to streams (events_total). */
  events: number;
}
