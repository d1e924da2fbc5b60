// Moves a database that was built for a restore into the member's directory, so that it is written only once.
import { type Disk, DiskError, parentDirectory, settled } from "../../io/host/index.ts";
import { assertSound } from "../soundness.ts";
import { Staging } from "./staging.ts";

interface MemberDirectories {
  readonly disk: Disk;
  readonly dataDirectory: string;
  readonly walDirectory?: string | undefined;
}

/**
 * Creates an empty file at `path` that can later be moved into the member's directory. Returns false, and
 * creates nothing, if that is on another file system. The file starts out in the member's directory, because
 * it keeps the group, access list and SELinux label that it gets at its creation.
 */
export function createMovableFile(member: MemberDirectories, path: string): boolean {
  const { disk, dataDirectory, walDirectory = `${dataDirectory}/member/wal` } = member;
  const staging = new Staging({ disk, dataDirectory, walDirectory });
  const created = `${staging.snapDirectory}/db`;
  try {
    disk.open(created, { create: true, exclusive: true }).close();
    try {
      disk.rename(created, path);
    } catch (error) {
      if (error instanceof DiskError) return false;
      throw error;
    }
    return true;
  } finally {
    staging.discard();
  }
}

/** Moves the database durably. It has no digest, so its pages are checked while it is synced. */
export async function moveSnapshot(disk: Disk, from: string, to: string): Promise<void> {
  disk.rename(from, to);
  disk.syncDirectoryNow(parentDirectory(from));
  const file = disk.open(to);
  const results = await Promise.allSettled([
    settled((done) => file.sync(done)),
    assertSound({ disk, path: to, name: from }),
  ]);
  file.close();
  for (const result of results) if (result.status === "rejected") throw result.reason;
}
