// Log lines for membership changes.
import { type Id64, id64Hex } from "../../../base/index.ts";
import type { Member } from "../../../core/membership/index.ts";
import type { Clock, Log } from "../../../io/host/index.ts";

interface Before {
  readonly isNew: boolean;
  /** The member before the change. It is also undefined if only the name or the client URLs changed. */
  readonly previous: Member | undefined;
}

/** `member` is undefined when it was removed. */
export function logMemberChange(
  { log, clusterId, memberId }: { log: Log; clusterId: Id64; memberId: Id64 },
  id: Id64,
  member: Member | undefined,
  { isNew, previous }: Before,
): void {
  const local = { "cluster-id": id64Hex(clusterId), "local-member-id": id64Hex(memberId) };
  if (member === undefined) {
    log.info("removed member", {
      ...local,
      "removed-remote-peer-id": id64Hex(id),
      "removed-remote-peer-urls": previous?.peerUrls ?? [],
      "removed-remote-peer-is-learner": previous?.isLearner ?? false,
    });
  } else if (isNew) {
    log.info("added member", {
      ...local,
      "added-peer-id": id64Hex(id),
      "added-peer-peer-urls": member.peerUrls,
      "added-peer-is-learner": member.isLearner,
    });
  } else if (isPromotion(previous, member)) {
    log.info("promote member", { ...local, "promoted-member-id": id64Hex(id) });
  } else if (previous !== undefined) {
    log.info("updated member", {
      ...local,
      "updated-remote-peer-id": id64Hex(id),
      "updated-remote-peer-urls": member.peerUrls,
      "updated-remote-peer-is-learner": member.isLearner,
    });
  }
}

/**
 * Tells a promotion from an update of the peer URLs, which also makes a learner a voter, as in
 * etcd. Only a promotion keeps the same array of URLs.
 */
const isPromotion = (previous: Member | undefined, member: Member): boolean =>
  previous?.isLearner === true && !member.isLearner && previous.peerUrls === member.peerUrls;

/** Delay between a member's removal and its exit, so that its last messages arrive (etcdserver). */
const removalDelayMs = 1000;

/** After a delay, logs that this member was removed and calls `end`, which makes the process exit. */
export function endRemoved({ log, clock }: { log: Log; clock: Clock }, end: () => void): void {
  const error = "the member has been permanently removed from the cluster";
  clock.after(removalDelayMs, () => {
    log.warn("server error", { error });
    log.warn("data-dir used by this member must be removed");
    end();
  });
}
