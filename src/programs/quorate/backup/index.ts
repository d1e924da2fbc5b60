// programs/quorate/backup: `quorate backup` and `quorate restore`, for any etcd. They write nothing to a running cluster,
// and never replace a data directory.
import type { TimelineReport } from "../../../backup/index.ts";
import type { Call } from "../../../io/command-line/index.ts";
import type { Settings } from "../../../terminal/connection/index.ts";
import type { StoredMoment } from "./named-store.ts";
import type * as workspace from "./workspace.ts";

export type { StoredMoment };
export { commands, store as storeFlagSpecs } from "./program.ts";

/** Reports on the backup storage that `storeFlagSpecs` and their variables name. */
export const inspectNamedStore = async (
  call: Call,
  settings: Settings,
  clusterId?: string,
): Promise<readonly TimelineReport[]> =>
  (await import("./named-store.ts")).inspectNamedStore(call, settings, clusterId);

/** Returns why a restore from the same backup storage would ask for `--timeline`, if it would. */
export const planPlainRestore = async (
  call: Call,
  peerUrls: readonly string[],
): Promise<string | undefined> =>
  (await import("./named-store.ts")).planPlainRestore(call, peerUrls);

/** Reads the selected keys as of `--to`, from the same backup storage and its `--timeline`. */
export const readNamedStore = async (
  call: Call,
  isWanted: (key: Uint8Array) => boolean,
): Promise<StoredMoment> => (await import("./named-store.ts")).readNamedStore(call, isWanted);

/** For commands that work with the backup storage themselves. */
export const loadWorkspace = (): Promise<typeof workspace> => import("./workspace.ts");
