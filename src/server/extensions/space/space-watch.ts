// Disarms a member's own NOSPACE alarm when there is space again. etcd raises none for a full disk, so
// that one always ends by itself. It leaves the quota's alarm to an operator, and so do we, unless a flag asks.
import {
  AlarmAction,
  type AlarmMember,
  AlarmType,
  encodeAlarmRequest,
  makeAlarmRequest,
} from "../../../core/proto/index.ts";
import type { Cancel } from "../../../io/host/index.ts";
import type { MemberState } from "../../member/index.ts";

const intervalMs = 1000;
/** Consecutive polls that must find space, so that a nearly full disk does not make the alarm flap. */
const pollsNeeded = 3;
/** The part of the quota that must be free again. */
const quotaPartFree = 0.05;

type Watched = Pick<
  MemberState,
  "alarms" | "isOverQuota" | "lacksDiskSpace" | "log" | "loop" | "memberId" | "options"
> & { readonly writes: { isAlarmForDisk: boolean } };

export function watchSpace(member: Watched, { clearsQuota }: { clearsQuota: boolean }): Cancel {
  const { alarms, log, loop, memberId, options, writes } = member;
  const alarm = AlarmType.NOSPACE;
  const isOwn = ({ memberID }: AlarmMember): boolean => memberID === memberId;
  const request = makeAlarmRequest({ action: AlarmAction.DEACTIVATE, memberID: memberId, alarm });
  const margin = Math.max(0, options.quotaBackendBytes) * quotaPartFree;
  let polls = 0;
  let isAsking = false;
  return loop.ticker.every(intervalMs, () => {
    const isRaised = alarms.list(alarm).some(isOwn);
    // The alarm may be from before a restart.
    if (isRaised && member.lacksDiskSpace()) writes.isAlarmForDisk = true;
    const mayClear =
      isRaised && (clearsQuota || writes.isAlarmForDisk) && !member.isOverQuota(margin);
    polls = mayClear ? polls + 1 : 0;
    if (polls < pollsNeeded || isAsking) return;
    log.info("space is available again; disarming the NOSPACE alarm of this member");
    isAsking = true;
    polls = 0;
    loop.propose("upkeep", "alarm", encodeAlarmRequest(request), () => {
      isAsking = false;
    });
  });
}
