// Damages one file of a member.
import type { RandomSource } from "../../src/base/index.ts";
import { existsOn, parentDirectory } from "../../src/io/host/index.ts";
import { readSyncedMark } from "../../src/io/wal/synced-mark.ts";
import type { SimDisk } from "../disk/disk.ts";
import { sectorBytes } from "../../src/io/memory-disk/index.ts";
import {
  databasePath,
  directory,
  snapDirectory,
  sumsPath,
  walDirectory,
} from "../member/settings.ts";
import type { Damage } from "../plan.ts";

/** Simulated databases are smaller than this. The rest of the file is only reserved space. */
const scannedBytesMax = 1024 * 1024;

interface Target {
  readonly path: string;
  /** The damage starts before this offset. */
  readonly bytes: number;
}

function targetOf(disk: SimDisk, path: string): Target {
  const bytes = new Uint8Array(Math.min(disk.stat(path)!.size, scannedBytesMax));
  const file = disk.open(path);
  file.readInto(bytes, 0, bytes.length, 0);
  file.close();
  let end = bytes.length;
  while (end > 0 && bytes[end - 1] === 0) end--;
  return { path, bytes: end };
}

/** Targets only bytes before the synced mark. After it, damage looks the same as a torn write. */
function logTargets(disk: SimDisk): Target[] {
  const mark = readSyncedMark(disk, walDirectory);
  if (mark === undefined) return [];
  const names = disk.readdir(walDirectory).filter((name) => name.endsWith(".wal"));
  const before = names.filter((name) => name < mark.segment).slice(-1);
  return [
    ...before.map((name) => targetOf(disk, `${walDirectory}/${name}`)),
    { path: `${walDirectory}/${mark.segment}`, bytes: mark.offset },
  ];
}

function targetsOf(disk: SimDisk, file: Damage["file"]): Target[] {
  if (file === "log") return logTargets(disk);
  if (file === "database") return [targetOf(disk, databasePath)];
  const snapshots = disk.readdir(snapDirectory).filter((name) => name.endsWith(".snap"));
  return [
    ...snapshots.slice(-1).map((name) => `${snapDirectory}/${name}`),
    sumsPath,
    `${directory}/roster`,
    `${walDirectory}/synced.mark.tmp`,
  ]
    .filter((path) => existsOn(disk, path))
    .map((path) => targetOf(disk, path));
}

/** Damages a file and returns the location. Returns undefined if the member has no such file. */
export function harm(
  disk: SimDisk,
  { file, how }: Damage,
  random: RandomSource,
): string | undefined {
  const targets = targetsOf(disk, file).filter(({ bytes }) => bytes > 0);
  if (targets.length === 0) return undefined;
  const target = targets[random.below(targets.length)]!;
  if (how === "lost file" || how === "lost folder") {
    const folder = file === "log" ? walDirectory : snapDirectory;
    const lost = how === "lost file" ? target.path : folder;
    disk.rmtree(lost);
    disk.syncDirectoryNow(parentDirectory(lost));
    return lost;
  }
  const at = random.below(target.bytes);
  const open = disk.open(target.path);
  const sector = new Uint8Array(sectorBytes);
  const from = how === "misplaced sector" ? random.below(target.bytes) : at;
  if (how !== "zeroed sector") open.readInto(sector, 0, sectorBytes, from - (from % sectorBytes));
  if (how === "flipped bit") sector[at % sectorBytes]! ^= 1 << random.below(8);
  if (how === "cut short") open.truncate(at);
  else open.write(sector, at - (at % sectorBytes));
  open.syncNow();
  open.close();
  return `${target.path} at ${at}`;
}
