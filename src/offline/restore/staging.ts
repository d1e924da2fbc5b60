// Builds a member's files in a temporary directory, and then renames it atomically.
import { isAbsolute, relative, resolve } from "node:path";
import {
  type Disk,
  type DiskLock,
  existsOn,
  parentDirectory,
  writeWholeFile,
} from "../../io/host/index.ts";

/** Created next to `member` in the data directory. Servers ignore it. */
const stagedName = "member.restoring";
const firstSegment = "0000000000000000-0000000000000000.wal";

export interface StagingOptions {
  readonly disk: Disk;
  readonly dataDirectory: string;
  readonly walDirectory: string;
}

/**
 * A member's directories while they are built. Whenever the restore is interrupted, a server either
 * starts as on an empty directory or refuses to start. It never starts on incomplete data.
 */
export class Staging {
  readonly snapDirectory: string;
  readonly walDirectory: string;
  readonly #options: StagingOptions;
  readonly #member: string;
  /** The WAL directory, if it lies outside the member's directory. */
  readonly #separateWalDirectory: string | undefined;
  readonly #lock: DiskLock;
  #isRenaming = false;

  /** Throws when one of the directories is in use. What an interrupted restore left is removed. */
  constructor(options: StagingOptions) {
    const { disk, dataDirectory } = options;
    this.#options = options;
    this.#member = `${dataDirectory}/${stagedName}`;
    this.snapDirectory = `${this.#member}/snap`;
    const within = relative(resolve(dataDirectory, "member"), resolve(options.walDirectory));
    const isWalSeparate = within === "" || within.startsWith("..") || isAbsolute(within);
    this.#separateWalDirectory = isWalSeparate ? resolve(options.walDirectory) : undefined;
    this.walDirectory = isWalSeparate
      ? `${this.#separateWalDirectory}.restoring`
      : `${this.#member}/${within}`;
    this.#refuseTaken();
    disk.mkdir(dataDirectory);
    const lock = disk.tryLock(dataDirectory);
    if (lock === undefined) throw taken(dataDirectory);
    this.#lock = lock;
    this.#clear();
    disk.mkdir(this.snapDirectory);
  }

  /** Renames the directories to their final names, durably. Their files must be synced first. */
  commit(): void {
    const { disk, dataDirectory } = this.#options;
    const walDirectory = this.#separateWalDirectory;
    disk.syncDirectoryNow(this.#member);
    this.#isRenaming = true;
    if (walDirectory !== undefined) this.#guard(walDirectory);
    disk.rename(this.#member, `${dataDirectory}/member`);
    disk.syncDirectoryNow(dataDirectory);
    disk.syncDirectoryNow(parentDirectory(resolve(dataDirectory)));
    if (walDirectory !== undefined) {
      disk.rename(`${this.walDirectory}/${firstSegment}`, `${walDirectory}/${firstSegment}`);
      disk.syncDirectoryNow(walDirectory);
      disk.rmtree(this.walDirectory);
    }
    this.#lock.release();
  }

  /** Removes everything that this restore created, even after a rename. */
  discard(): void {
    const { disk, dataDirectory } = this.#options;
    if (this.#isRenaming) {
      disk.rmtree(`${dataDirectory}/member`);
      if (this.#separateWalDirectory !== undefined) disk.rmtree(this.#separateWalDirectory);
    }
    this.#clear();
    this.#lock.release();
  }

  /**
   * Writes an invalid WAL as a guard. The two directories cannot be renamed atomically, and until
   * both are in place, no server must start. Without a WAL, a server would bootstrap its own
   * cluster on the restored keys.
   */
  #guard(walDirectory: string): void {
    const { disk } = this.#options;
    disk.mkdir(walDirectory);
    writeWholeFile(disk, `${walDirectory}/${firstSegment}`, new Uint8Array(0));
    disk.syncDirectoryNow(walDirectory);
    disk.syncDirectoryNow(parentDirectory(walDirectory));
  }

  #clear(): void {
    const { disk } = this.#options;
    disk.rmtree(this.#member);
    disk.rmtree(this.walDirectory);
  }

  #refuseTaken(): void {
    const { disk, dataDirectory, walDirectory } = this.#options;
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
