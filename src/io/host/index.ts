// io/host: the interfaces for the disk, clock, randomness and logging. They are injected into other
// modules, so that the simulator can supply its own. Every disk failure is a DiskError with Go's
// error text. The implementations for Node are in node/index.ts.
export { type LineFiles, type ReadSettings, readSettingsNow } from "./background-files.ts";
export { type Cancel, type Clock, every } from "./clock.ts";
export {
  type Disk,
  type DiskFile,
  type DiskLock,
  existsOn,
  type Extent,
  type FileStat,
  type OpenOptions,
  parentDirectory,
  readWholeFile,
  settled,
  type Synced,
  unlinkIfThere,
  writeWholeFile,
} from "./disk.ts";
export { DiskError, isOutOfSpace, isDiskError } from "./disk-error.ts";
export { awaited, calledBack, drive, finished, sleep } from "./drive.ts";
export { afterFailpoint, type Failpoint } from "./failpoint.ts";
export { Fence } from "./fence.ts";
export type { Host } from "./host.ts";
export { type Log, type LogFields, type LogLevel, silentLog } from "./log.ts";
export { gcBoundsSeconds, type ProcessStats, type Quantiles } from "./process-stats.ts";
export { type Random, repeatableRandom } from "./random.ts";
export { redactArguments, redactValue } from "./redact.ts";
export { stallBoundsSeconds, StallMonitor } from "./stall-monitor.ts";
export { isStarved, StarvationMonitor } from "./starvation.ts";
export {
  type ThresholdName,
  thresholdNames,
  type Thresholds,
  type ThresholdSizes,
} from "./thresholds.ts";
