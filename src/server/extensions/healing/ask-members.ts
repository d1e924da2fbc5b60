// Asks a peer for its member list, by routes that the peer port of Go's etcd has too.
import { decodeUtf8, type Id64, id64Hex } from "../../../base/index.ts";
import { parseMembers } from "../../../core/membership/index.ts";
import type { AskPeer } from "../../../io/rafthttp/index.ts";
import type { AskMembers } from "./ports.ts";

/** `/members` may be stale. `/downgrade/enabled` makes a linearizable read, so it is asked first. */
export const askMembersByHttp = (ask: AskPeer, clusterId: Id64): AskMembers =>
  memberLister(ask, clusterId, { paths: ["/downgrade/enabled", "/members"], timeoutMs: 5000 });

/** Asks for the list that the peer has applied so far. This needs no quorum. */
export const askStaleMembersByHttp = (
  ask: AskPeer,
  clusterId: Id64,
  timeoutMs: number,
): AskMembers => memberLister(ask, clusterId, { paths: ["/members"], timeoutMs });

/**
 * Requests `paths` in order from the first peer URL that responds to them all. The last one is the
 * list.
 */
function memberLister(
  ask: AskPeer,
  clusterId: Id64,
  { paths, timeoutMs }: { paths: readonly string[]; timeoutMs: number },
): AskMembers {
  return ({ peerUrls }, done) => {
    const get = (urlAt: number, pathAt: number): void => {
      const base = peerUrls[urlAt];
      if (base === undefined) return done(undefined);
      ask({ method: "GET", url: base + paths[pathAt], timeoutMs }, (answer) => {
        if (answer instanceof Error || answer.status !== 200) return get(urlAt + 1, 0);
        if (answer.header("X-Etcd-Cluster-ID") !== id64Hex(clusterId)) return get(urlAt + 1, 0);
        if (pathAt + 1 < paths.length) return get(urlAt, pathAt + 1);
        done(parseMembers(decodeUtf8(answer.body) ?? ""));
      });
    };
    get(0, 0);
  };
}
