// The settings and injected interfaces that all steps of a start share.
import { join } from "node:path";
import type { Suspension } from "../../base/index.ts";
import type { BackendOptions } from "../../io/backend/index.ts";
import type { Disk, Failpoint, Host, Log } from "../../io/host/index.ts";
import type { SnapMeter } from "../../io/snap/index.ts";
import { walExists, type WalMeter } from "../../io/wal/index.ts";
import type { Config } from "../config/index.ts";
import type { ServerOptions, Sha1 } from "../member/index.ts";
import type { OpenLogOptions } from "./log/open-log.ts";

export type StartConfig = Pick<
  Config,
  | "dataDirectory"
  | "walDirectory"
  | "initialCluster"
  | "initialClusterState"
  | "initialClusterToken"
  | "forceNewCluster"
  | "autopilot"
  | "unsafeNoFsync"
  | "backendBatchMs"
  | "backendBatchLimit"
  | "pageCacheBytes"
  | "bootstrapDefragMegabytes"
  | "checksInitially"
  | "recordsAuthors"
  | "given"
>;

export interface StartDeps {
  readonly config: StartConfig;
  readonly options: ServerOptions;
  readonly host: Host;
  readonly log: Log;
  readonly sha1: Sha1;
  /** Waits for another process. Unlike the timers of `host`, this must keep our process alive. */
  readonly pause: (ms: number) => Suspension;
  /** Called after a disk failure or a broken invariant. */
  readonly fail: (error: Error) => void;
  readonly failpoint?: Failpoint | undefined;
  readonly meter?: (BackendOptions["meter"] & SnapMeter & WalMeter) | undefined;
  /** The simulator sets this, so that short runs fill several log files. */
  readonly walSizes?: OpenLogOptions["walSizes"];
}

/** The cluster of a member without a log, as far as the flags do not describe it. */
export type FirstCluster = Partial<Pick<OpenLogOptions, "initialCluster" | "joined">>;

export const walDirectoryOf = (config: StartConfig): string =>
  config.walDirectory || join(config.dataDirectory, "member", "wal");

/** Whether the member has a log from an earlier start, and so knows its cluster. */
export const isInitialized = (config: StartConfig, disk: Disk): boolean =>
  walExists(disk, walDirectoryOf(config));
