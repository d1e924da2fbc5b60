// The form of a lease request to the leader's peer port (lease/leasehttp): protobuf by POST, and 404 for
// a lease that does not exist.
import type { EtcdError } from "../../../core/errors/index.ts";
import { MalformedError } from "../../../core/proto/index.ts";
import type { PeerAnswer } from "../../../io/rafthttp/index.ts";
import type { LeaderForwarding } from "../cluster/leader-forwarding.ts";

interface LeaseRequest<Outcome> {
  readonly path: string;
  readonly body: Uint8Array;
  readonly decode: (answer: Uint8Array) => Outcome | undefined;
  /** The outcome when the lease does not exist. */
  readonly notFound: Outcome;
}

const headers = { "Content-Type": "application/protobuf" };

/**
 * Sends the request until the leader returns a valid response, it times out, or `isAbandoned` returns
 * true.
 */
export function askAboutLease<Outcome>(
  forwarding: LeaderForwarding,
  { path, body, decode, notFound }: LeaseRequest<Outcome>,
  done: (outcome: Outcome | EtcdError) => void,
  isAbandoned?: () => boolean,
): void {
  const read = (answer: PeerAnswer): Outcome | undefined => {
    if (answer.status === 404) return notFound;
    if (answer.status !== 200) return undefined;
    try {
      return decode(answer.body);
    } catch (error) {
      if (error instanceof MalformedError) return undefined;
      throw error;
    }
  };
  forwarding.ask({ method: "POST", path, headers, body }, read, done, isAbandoned);
}
