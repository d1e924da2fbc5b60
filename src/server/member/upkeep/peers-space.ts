// Asks the other voters whether they can serve writes without this member (see full-disk.ts).
import { decodeUtf8, type Id64, id64Hex } from "../../../base/index.ts";
import type { Member } from "../../../core/membership/index.ts";
import type { Cancel } from "../../../io/host/index.ts";
import type { AskPeer, PeerAnswer } from "../../../io/rafthttp/index.ts";

/** A route of the peer port. The body of its response is a `Space`. */
export const spacePeerPath = "/quorate/space";

/**
 * What one member says of itself. "not ready" means that it has space, but is starting, stopping or
 * without a leader, so it may still need the member that asks.
 */
export type Space = "yes" | "not ready" | "no";

/** The same, for the other voters together. Only "yes" has the members that gave this response. */
export type OthersSpace =
  | { readonly space: "yes"; readonly ids: readonly Id64[] }
  | { readonly space: "not ready" | "no" };

export interface SpaceQuestion {
  readonly ask: AskPeer;
  readonly memberId: Id64;
  readonly clusterId: Id64;
  readonly members: readonly Member[];
  /** Whether this member knows of a NOSPACE alarm. */
  readonly hasAlarm: boolean;
  /** The time after which a silent peer counts as "no". */
  readonly timeoutMs: number;
}

/**
 * Calls `done` once, as soon as further responses cannot change the result. That is at once if
 * there are too few other voters.
 */
export function askOthersSpace(
  question: SpaceQuestion,
  done: (others: OthersSpace) => void,
): Cancel {
  const voters = question.members.filter(({ isLearner }) => !isLearner);
  const quorum = Math.floor(voters.length / 2) + 1;
  const others = voters.filter(({ id }) => id !== question.memberId);
  const responses = new Map<Id64, Space>();
  const idsWith = (space: Space): Id64[] =>
    [...responses.keys()].filter((id) => responses.get(id) === space);
  const resultSoFar = (): OthersSpace | undefined => {
    const ids = idsWith("yes");
    if (ids.length >= quorum) return { space: "yes", ids };
    if (others.length - idsWith("no").length < quorum) return { space: "no" };
    return responses.size === others.length ? { space: "not ready" } : undefined;
  };
  const cancels: Cancel[] = [];
  let isOver = false;
  const cancel = (): void => {
    isOver = true;
    for (const cancelOne of cancels) cancelOne();
  };
  // The other requests run to their end, so that their connections can be used again.
  const finishIfKnown = (): void => {
    const result = isOver ? undefined : resultSoFar();
    if (result === undefined) return;
    isOver = true;
    done(result);
  };
  const askAt = (peer: Member, urlAt: number): void => {
    if (isOver) return;
    const base = peer.peerUrls[urlAt];
    const responded = (space: Space): void => {
      responses.set(peer.id, space);
      finishIfKnown();
    };
    if (base === undefined) return responded("no");
    const { ask, timeoutMs } = question;
    const request = { method: "GET", url: base + spacePeerPath, timeoutMs } as const;
    const cancelOne = ask(request, (answer) => {
      if (answer instanceof Error) askAt(peer, urlAt + 1);
      else responded(spaceIn(answer, question));
    });
    cancels.push(cancelOne);
  };
  finishIfKnown();
  for (const peer of others) askAt(peer, 0);
  return cancel;
}

function spaceIn(answer: PeerAnswer, { clusterId, hasAlarm }: SpaceQuestion): Space {
  // Go's etcd does not know the question. It runs, so its disk is not full, but it cannot say that
  // it has reached the quota.
  if (answer.status === 404) return hasAlarm ? "no" : "yes";
  if (answer.status !== 200 || answer.header("X-Etcd-Cluster-ID") !== id64Hex(clusterId))
    return "no";
  const text = decodeUtf8(answer.body);
  return text === "yes" || text === "not ready" ? text : "no";
}
