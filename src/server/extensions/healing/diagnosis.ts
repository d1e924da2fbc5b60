// Decides which failures indicate damaged data. A rejected write, a full disk and a bug do not, and
// no peer could fix them.
import { LostEntriesError } from "../../../core/raft/index.ts";
import { CorruptFileError, InvalidDatabaseError } from "../../../io/bbolt/index.ts";
import { DiskError } from "../../../io/host/index.ts";
import {
  newestSnapshotEntry,
  verifyWal,
  WalError,
  type WalErrorCode,
} from "../../../io/wal/index.ts";
import { type DamagedPart, DamageError } from "../../member/index.ts";
import type { HealingOptions } from "./ports.ts";

const notDamage: readonly WalErrorCode[] = [
  "exists",
  "locked",
  "failed",
  "closed",
  "invalidSnapshot",
];

/** The part that an error shows to be damaged; undefined for any other error. */
export function damagedPart(error: unknown): DamagedPart | undefined {
  if (error instanceof DamageError) return error.part;
  if (error instanceof CorruptFileError || error instanceof InvalidDatabaseError) return "database";
  if (error instanceof LostEntriesError) return "log";
  if (error instanceof WalError) return notDamage.includes(error.code) ? undefined : "log";
  if (error instanceof DiskError && error.operation === "read" && error.code === "EIO") {
    return error.path.endsWith(".wal") ? "log" : "database";
  }
  return undefined;
}

/** Returns the last term of the log, or undefined if the log is damaged. */
export function loggedTerm({ disk, walDirectory }: HealingOptions): number | undefined {
  const wal = { disk, directory: walDirectory };
  try {
    const start = newestSnapshotEntry(wal);
    return start && verifyWal(wal, start).term;
  } catch (error) {
    if (error instanceof WalError || error instanceof DiskError) return undefined;
    throw error;
  }
}
