// The route of the peer port by which a member copies authors after a snapshot. Some requests are
// slow or lost, so that crashes and further snapshots interrupt transfers.
import type { RandomSource } from "../../src/base/index.ts";
import type { Clock } from "../../src/io/host/index.ts";
import type { AskPeer, PeerAnswer } from "../../src/io/rafthttp/index.ts";
import type { EtcdMember } from "../../src/server/member/index.ts";

export function authorsResponse(peer: EtcdMember, request: Uint8Array): PeerAnswer {
  const page = peer.authors?.pageFor(request);
  const status = page === undefined ? 404 : 200;
  return { status, header: () => "", body: page ?? new Uint8Array(0) };
}

interface Deps {
  readonly clock: Clock;
  readonly random: RandomSource;
  /** Returns the peer with this URL, if it runs and can be reached. */
  readonly reach: (peerUrl: string) => EtcdMember | undefined;
  /** Called when the member has received the last response of a transfer. */
  readonly finished: (sender: EtcdMember) => void;
}

export const authorsAsker =
  ({ clock, random, reach, finished }: Deps): AskPeer =>
  ({ url, body }, done) =>
    clock.after(1 + random.below(random.below(20) === 0 ? 500 : 5), () => {
      const peer = reach(new URL(url).origin);
      if (peer === undefined || random.below(100) === 0) return done(new Error("no response"));
      const response = authorsResponse(peer, body!);
      done(response);
      if (response.status === 200 && response.body.length === 0) finished(peer);
    });
