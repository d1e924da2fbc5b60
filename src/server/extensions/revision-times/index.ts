// server/extensions/revision-times: records when revisions were created, and decides how long their history is
// kept.
//
// Every time is a lower and an upper bound, so a member that replays its log or catches up never
// reports the current time as the time of a change. The record has a size limit, is stored outside
// etcd's files, and never delays or stops the member.
export { HistoryRetention, type RetainedStore } from "./history-retention.ts";
export { RevisionTimes } from "./revision-times.ts";
export { isExact, RevisionTimeline } from "./timeline.ts";
export { recordSum } from "./anchors.ts";
