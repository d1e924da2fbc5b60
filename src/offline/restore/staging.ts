// Where a member's files are made until they are whole, and how they come to their place at once.
import { isAbsolute, relative, resolve } from "node:path";
import {
  type Disk,
  type DiskLock,
  existsOn,
  parentDirectory,
  writeWholeFile,
} from "../../io/host/index.ts";

/** Beside `member` in the data directory; servers take no notice of it. */
const stagedName = "member.restoring";
const firstSegment = "0000000000000000-0000000000000000.wal";

export interface StagingPlace {
  readonly disk: Disk;
  readonly dataDirectory: string;
  readonly walDirectory: string;
}

/**
 * A member's directories in the making. A server that finds them, at whatever moment the restore ended,
 * begins as on an empty directory or refuses to start; it never takes a part for the whole.
 */
export class Staging {
  readonly snapDirectory: string;
  readonly walDirectory: string;
  readonly #place: StagingPlace;
  readonly #member: string;
  /** The log's directory where it is not within the member's. */
  readonly #apart: string | undefined;
  readonly #lock: DiskLock;
  #isPlacing = false;

  /** Throws when one of the directories is in use. What an interrupted restore left is removed. */
  constructor(place: StagingPlace) {
    const { disk, dataDirectory } = place;
    this.#place = place;
    this.#member = `${dataDirectory}/${stagedName}`;
    this.snapDirectory = `${this.#member}/snap`;
    const within = relative(resolve(dataDirectory, "member"), resolve(place.walDirectory));
    const isApart = within === "" || within.startsWith("..") || isAbsolute(within);
    this.#apart = isApart ? resolve(place.walDirectory) : undefined;
    this.walDirectory = isApart ? `${this.#apart}.restoring` : `${this.#member}/${within}`;
    this.#refuseTaken();
    disk.mkdir(dataDirectory);
    const lock = disk.tryLock(dataDirectory);
    if (lock === undefined) throw taken(dataDirectory);
    this.#lock = lock;
    this.#clear();
    disk.mkdir(this.snapDirectory);
  }

  /** Puts everything in its place, durably. All files in it are synced before. */
  commit(): void {
    const { disk, dataDirectory } = this.#place;
    const apart = this.#apart;
    disk.syncDirectoryNow(this.#member);
    this.#isPlacing = true;
    if (apart !== undefined) this.#guard(apart);
    disk.rename(this.#member, `${dataDirectory}/member`);
    disk.syncDirectoryNow(dataDirectory);
    disk.syncDirectoryNow(parentDirectory(resolve(dataDirectory)));
    if (apart !== undefined) {
      disk.rename(`${this.walDirectory}/${firstSegment}`, `${apart}/${firstSegment}`);
      disk.syncDirectoryNow(apart);
      disk.rmtree(this.walDirectory);
    }
    this.#lock.release();
  }

  /** Removes what was made, also what came to its place; the directories are as free as before. */
  discard(): void {
    const { disk, dataDirectory } = this.#place;
    if (this.#isPlacing) {
      disk.rmtree(`${dataDirectory}/member`);
      if (this.#apart !== undefined) disk.rmtree(this.#apart);
    }
    this.#clear();
    this.#lock.release();
  }

  /**
   * Two directories cannot be put in place at once. Until both are there the log is one that no server
   * starts with: without any it would begin a cluster of its own on the restored keys.
   */
  #guard(walDirectory: string): void {
    const { disk } = this.#place;
    disk.mkdir(walDirectory);
    writeWholeFile(disk, `${walDirectory}/${firstSegment}`, new Uint8Array(0));
    disk.syncDirectoryNow(walDirectory);
    disk.syncDirectoryNow(parentDirectory(walDirectory));
  }

  #clear(): void {
    const { disk } = this.#place;
    disk.rmtree(this.#member);
    disk.rmtree(this.walDirectory);
  }

  #refuseTaken(): void {
    const { disk, dataDirectory, walDirectory } = this.#place;
    const own = [resolve(this.#member), this.walDirectory];
    const found = disk.stat(dataDirectory);
    if (found?.isDirectory === false) throw taken(dataDirectory);
    const names = found === undefined ? [] : disk.readdir(dataDirectory);
    if (names.some((name) => !own.includes(resolve(dataDirectory, name)))) {
      throw taken(dataDirectory);
    }
    if (!existsOn(disk, walDirectory)) return;
    throw new Error(`wal-dir ${JSON.stringify(walDirectory)} exists`);
  }
}

const taken = (dataDirectory: string): Error =>
  new Error(`data-dir ${JSON.stringify(dataDirectory)} not empty or could not be read`);
