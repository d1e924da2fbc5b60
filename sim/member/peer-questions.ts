// The routes of the peer port by which a member asks for the member list, and for free space.
import { id64Hex } from "../../src/base/index.ts";
import { memberJson } from "../../src/core/membership/index.ts";
import type { Clock } from "../../src/io/host/index.ts";
import type { AskPeer } from "../../src/io/rafthttp/index.ts";
import { type EtcdMember, spacePeerPath } from "../../src/server/member/index.ts";

/** `reach` gives the peer with this URL, if it runs and can be reached. */
export const simAsker =
  (clock: Clock, reach: (peerUrl: string) => EtcdMember | undefined): AskPeer =>
  ({ url, timeoutMs }, done) => {
    const { origin, pathname } = new URL(url);
    let answer: typeof done = (result) => {
      answer = () => {};
      done(result);
    };
    const peer = reach(origin);
    clock.after(peer === undefined ? 1 : timeoutMs, () => answer(new Error("no answer")));
    const reply = (error?: Error): void => {
      const body = Buffer.from(bodyOf(peer!, pathname));
      const header = (): string => id64Hex(peer!.clusterId);
      clock.after(1, () => answer({ status: error === undefined ? 200 : 500, header, body }));
    };
    if (pathname === "/downgrade/enabled") peer?.loop.readIndex(reply);
    else if (peer !== undefined) reply();
    return () => void (answer = () => {});
  };

function bodyOf(peer: EtcdMember, pathname: string): string {
  if (pathname === spacePeerPath) return peer.fullDisk.ownSpace();
  const members = peer.cluster.members().map((member) => memberJson(member));
  return `[${members.join(",")}]`;
}
