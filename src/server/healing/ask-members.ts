// A current list of the members, from routes that the peer port of Go's etcd has too.
import { decodeUtf8, type Id64, id64Hex } from "../../base/index.ts";
import { parseMembers } from "../../core/membership/index.ts";
import type { AskPeer } from "../../io/rafthttp/index.ts";
import type { AskMembers } from "./ports.ts";

const timeoutMs = 5000;

/** `/members` may be stale. `/downgrade/enabled` makes a linearizable read, so it is asked first. */
export function askMembersByHttp(ask: AskPeer, clusterId: Id64): AskMembers {
  const get = (url: string, failed: () => void, done: (text: string) => void): void => {
    ask({ method: "GET", url, timeoutMs }, (answer) => {
      if (answer instanceof Error || answer.status !== 200) return failed();
      if (answer.header("X-Etcd-Cluster-ID") !== id64Hex(clusterId)) return failed();
      done(decodeUtf8(answer.body) ?? "");
    });
  };
  return ({ peerUrls }, done) => {
    const tryUrl = (at: number): void => {
      const base = peerUrls[at];
      if (base === undefined) return done(undefined);
      const next = (): void => tryUrl(at + 1);
      get(`${base}/downgrade/enabled`, next, () =>
        get(`${base}/members`, next, (text) => done(parseMembers(text))),
      );
    };
    tryUrl(0);
  };
}
