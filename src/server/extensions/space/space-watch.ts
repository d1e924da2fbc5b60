// Disarms a member's own NOSPACE alarm when there is space again. etcd raises none for a full disk, so
// that one always ends by itself. It leaves the quota's alarm to an operator, and so do we, unless a flag asks.
import {
  AlarmAction,
  type AlarmMember,
  AlarmType,
  encodeAlarmRequest,
  makeAlarmRequest,
} from "../../../core/proto/index.ts";
import {
  type Cancel,
  type Disk,
  DiskError,
  existsOn,
  unlinkIfThere,
} from "../../../io/host/index.ts";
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

interface Options {
  readonly clearsQuota: boolean;
  readonly disk: Disk;
  /** An empty file that exists while the alarm is for the disk, so that a restart keeps the cause. */
  readonly markerPath: string;
}

function setMarker({ disk, markerPath }: Options, exists: boolean): boolean {
  try {
    if (exists) disk.open(markerPath, { create: true, mode: 0o600 }).close();
    else unlinkIfThere(disk, markerPath);
    return true;
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    return false;
  }
}

export function watchSpace(member: Watched, watching: Options): Cancel {
  const { clearsQuota, disk, markerPath } = watching;
  const { alarms, log, loop, memberId, options, writes } = member;
  const alarm = AlarmType.NOSPACE;
  const isOwn = ({ memberID }: AlarmMember): boolean => memberID === memberId;
  const request = makeAlarmRequest({ action: AlarmAction.DEACTIVATE, memberID: memberId, alarm });
  const margin = Math.max(0, options.quotaBackendBytes) * quotaPartFree;
  let polls = 0;
  let pollsWithoutAlarm = 0;
  let isAsking = false;
  let hasMarker = existsOn(disk, markerPath);
  writes.isAlarmForDisk ||= hasMarker;
  return loop.ticker.every(intervalMs, () => {
    const isRaised = alarms.list(alarm).some(isOwn);
    // The disk may have had no room for the marker before a restart.
    if (isRaised && member.lacksDiskSpace()) writes.isAlarmForDisk = true;
    // An alarm that was just proposed, or is still in the log, takes a moment to appear.
    pollsWithoutAlarm = isRaised || loop.lead === 0n ? 0 : pollsWithoutAlarm + 1;
    if (pollsWithoutAlarm >= pollsNeeded && !member.lacksDiskSpace() && hasMarker)
      writes.isAlarmForDisk = false;
    if (hasMarker !== writes.isAlarmForDisk && setMarker(watching, !hasMarker))
      hasMarker = !hasMarker;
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
