// client/primitives: the client's watches, lease renewal and lock queue, built directly on a `Wire`
// and using etcd's own messages. etcdctl shares them with `quorate/client` in this way, without
// loading the rest of the client.
export { LeaseKeeper } from "../lease/keeper.ts";
export { isClaimKey } from "../recipes/claim-key.ts";
export { WaitQueue } from "../recipes/wait-queue.ts";
export { Feed } from "../watch/feed.ts";
export { ClientWatchHub } from "../watch/hub.ts";
