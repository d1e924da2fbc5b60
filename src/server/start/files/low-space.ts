// Finds out whether a disk is so nearly full that the member treats it as full.
import { type Disk, DiskError, type Host, type Thresholds } from "../../../io/host/index.ts";

/** This much free space is reserved for the member's own records. */
const reservedBytes = 16 * 1024 * 1024;
const freeSpaceAgeMsMax = 200;

interface LowSpaceDeps extends Pick<Host, "disk" | "clock"> {
  readonly thresholds?: Thresholds | undefined;
}

/** Returns a function that checks the disk of `path`. It reuses a result that is younger than `ageMsMax`. */
export function lowSpaceCheck(
  path: string,
  { disk, clock, thresholds }: LowSpaceDeps,
): (ageMsMax?: number) => boolean {
  let askedMs = Number.NEGATIVE_INFINITY;
  let isLow = false;
  return (ageMsMax = freeSpaceAgeMsMax) => {
    const nowMs = clock.nowMs();
    if (nowMs - askedMs >= ageMsMax) {
      askedMs = nowMs;
      isLow = hasLessThan(thresholds?.diskReservedBytes ?? reservedBytes, disk, path);
      if (isLow) thresholds?.crossed("free space falls below the reserve");
    }
    return isLow;
  };
}

function hasLessThan(bytes: number, disk: Disk, path: string): boolean {
  try {
    return disk.freeBytes(path) < bytes;
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    // The path may have been moved while its files are open. A write still finds out if the disk is full.
    return false;
  }
}
