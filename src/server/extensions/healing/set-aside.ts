// The second stage of a repair: the member's files get the suffix `.damaged`, and an empty log
// takes their place. Each rename stays within its folder, so it is atomic. The stage may be
// repeated after a crash.
import { zeroId } from "../../../base/index.ts";
import { encodeMetadata } from "../../../core/proto/index.ts";
import { existsOn, parentDirectory, type Synced } from "../../../io/host/index.ts";
import { createWal, walExists } from "../../../io/wal/index.ts";
import type { HealingOptions } from "./ports.ts";
import type { Repair } from "./records.ts";

/**
 * Free space that a refill needs in addition to the database: two log files and the transport's
 * reserve.
 */
const spareBytes = 256 * 1024 * 1024;

const asideOf = (path: string): string => `${path}.damaged`;

const storedPaths = ({ directory, walDirectory }: HealingOptions): string[] => [
  walDirectory.replace(/\/+$/, ""),
  `${directory}/snap`,
  `${directory}/db.sum`,
];

export const databasePath = ({ directory }: HealingOptions): string => `${directory}/snap/db`;

/** Whether a log and a database are in place. The empty log of a repair has no database with it. */
export const hasOldFiles = (options: HealingOptions): boolean =>
  walExists(options.disk, options.walDirectory) && existsOn(options.disk, databasePath(options));

/** The paths of the files that the last repair set aside. */
export const keptPaths = (options: HealingOptions): string[] =>
  storedPaths(options)
    .map(asideOf)
    .filter((path) => existsOn(options.disk, path));

export function removeKept(options: HealingOptions): void {
  for (const path of keptPaths(options)) {
    options.disk.rmtree(path);
    options.disk.syncDirectoryNow(parentDirectory(path));
  }
}

/** Whether the disk can hold a second database of the size of the one at `path`. */
export function hasSpaceToKeep({ disk, directory }: HealingOptions, path: string): boolean {
  return disk.freeBytes(directory) >= (disk.stat(path)?.size ?? 0) + spareBytes;
}

/**
 * Moves the files aside. If an unfinished repair has already set a file aside, that one is kept and
 * the current one is deleted. Damaged files are also deleted if the disk has no room for both them
 * and their replacement. Files whose content merely differs from the peers' are never deleted for
 * lack of room, because nothing proves that they are wrong.
 */
export function setAside(options: HealingOptions, part: Repair["part"]): void {
  const { disk, directory } = options;
  for (const path of storedPaths(options).filter((each) => existsOn(disk, each))) {
    if (existsOn(disk, asideOf(path))) disk.rmtree(path);
    else disk.rename(path, asideOf(path));
    disk.syncDirectoryNow(parentDirectory(path));
  }
  const keptDatabase = `${asideOf(`${directory}/snap`)}/db`;
  if (part !== "content" && !hasSpaceToKeep(options, keptDatabase)) removeKept(options);
  disk.mkdir(`${directory}/snap`);
  disk.syncDirectoryNow(directory);
}

/**
 * Creates the new log. It begins above the forgotten term, so Raft itself rejects every earlier
 * leader.
 */
export function beginLog(
  options: HealingOptions,
  { roster, forgottenTerm }: Repair,
  done: Synced,
): void {
  const { disk, clock, walDirectory: directory, segmentBytes } = options;
  const wal = createWal(
    { disk, clock, directory, ...(segmentBytes && { segmentBytes }) },
    encodeMetadata({ nodeID: roster.id, clusterID: roster.clusterId }),
  );
  wal.save({ term: forgottenTerm + 1, vote: zeroId, commit: 0 }, [], (error) => {
    wal.close((closing) => done(error ?? closing));
  });
}
