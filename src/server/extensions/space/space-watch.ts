// Disarms a member's own NOSPACE alarm. etcd leaves that to an operator, and so do we, unless a flag
// asks for it or the alarm was raised for a full disk.
import {
  AlarmAction,
  type AlarmMember,
  AlarmType,
  encodeAlarmRequest,
  makeAlarmRequest,
} from "../../../core/proto/index.ts";
import { EtcdError } from "../../../core/errors/index.ts";
import {
  type Cancel,
  type Disk,
  DiskError,
  existsOn,
  unlinkIfThere,
} from "../../../io/host/index.ts";
import type { MemberState } from "../../member/index.ts";

const intervalMs = 1000;
/** Consecutive polls that must find space, so that a nearly full database does not make the alarm flap. */
const pollsNeeded = 3;
/** The part of the quota that must be free again. */
const quotaPartFree = 0.05;

type Watched = Pick<
  MemberState,
  "alarms" | "isOverQuota" | "log" | "loop" | "memberId" | "options"
>;

interface Options {
  readonly clearsQuota: boolean;
  readonly disk: Disk;
  /**
   * In a data directory, this empty file says that NOSPACE was raised for a full disk. That alarm may still
   * be uncommitted, so it is disarmed unseen. If the quota is exceeded too, the next write raises it again.
   */
  readonly markerPath: string;
}

export function watchSpace(member: Watched, { clearsQuota, disk, markerPath }: Options): Cancel {
  const { alarms, log, loop, memberId, options } = member;
  const alarm = AlarmType.NOSPACE;
  const isOwn = ({ memberID }: AlarmMember): boolean => memberID === memberId;
  const request = makeAlarmRequest({ action: AlarmAction.DEACTIVATE, memberID: memberId, alarm });
  const margin = Math.max(0, options.quotaBackendBytes) * quotaPartFree;
  let polls = 0;
  let isAsking = false;
  let hasMarker = existsOn(disk, markerPath);
  const removeMarker = (): void => {
    hasMarker = false;
    try {
      unlinkIfThere(disk, markerPath);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      log.warn("cannot remove a file that is no longer needed", { path: markerPath, error });
    }
  };
  return loop.ticker.every(intervalMs, () => {
    const mayClear = clearsQuota && alarms.list(alarm).some(isOwn) && !member.isOverQuota(margin);
    polls = mayClear ? polls + 1 : 0;
    if ((polls < pollsNeeded && !hasMarker) || isAsking) return;
    log.info("disarming the NOSPACE alarm of this member");
    isAsking = true;
    polls = 0;
    loop.propose("upkeep", "alarm", encodeAlarmRequest(request), (outcome) => {
      isAsking = false;
      if (hasMarker && !(outcome instanceof EtcdError)) removeMarker();
    });
  });
}
