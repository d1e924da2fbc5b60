// server/revision-times: when revisions were made, and how long their history is kept. Every time is a
// pair of bounds, so a member that replays or catches up never passes "now" off as the time of a change.
// The record is bounded, lives outside etcd's files, and never delays or stops the member.
export { HistoryRetention, type RetainedStore } from "./history-retention.ts";
export { RevisionTimes } from "./revision-times.ts";
export { isExact, type RevisionTimeline } from "./timeline.ts";
export { recordSum } from "./anchors.ts";
