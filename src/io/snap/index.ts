// io/snap: manages the files in `member/snap` other than the live database: Raft snapshots
// (`.snap`), and databases received from other members (`.snap.db`). A file gets its final name
// only once it is complete and durable. The member decides when to take or install a snapshot.
export { SnapError, Snapshotter } from "./snapshotter.ts";
export { encodeSnapFile, readSnapFile } from "./snap-file.ts";
export type { DatabaseReceiver } from "./database-receiver.ts";
export { encodeV2Store, type StoredMembership } from "./v2-store.ts";
export { readV2Store, type V2Content } from "./v2-content.ts";
export type { SnapMeter } from "./snap-meter.ts";
