// client/primitives: watches, lease renewal and the lock queue on a bare wire, with etcd's own messages.
// etcdctl uses them as `quorate/client` does, without loading the rest of the client.
export { LeaseKeeper } from "../lease/keeper.ts";
export { WaitQueue } from "../recipes/wait-queue.ts";
export { Feed } from "../watch/feed.ts";
export { ClientWatchHub } from "../watch/hub.ts";
