// Stores backups as files under a folder.
import { isDiskError, isOutOfSpace, parentDirectory } from "../../io/host/index.ts";
import { DeniedError, type Listed, type ObjectStore, StorageFullError } from "./object-store.ts";

/**
 * Operations on whole files. They run off the main thread, because a network mount may be slow or
 * hang. Every failure is a `DiskError`.
 */
export interface Files {
  read(path: string): Promise<Uint8Array>;
  /** Creates or replaces the file, readable only by its owner, and syncs its content. */
  write(path: string, pieces: readonly Uint8Array[]): Promise<void>;
  rename(from: string, to: string): Promise<void>;
  unlink(path: string): Promise<void>;
  /** Yields the names in a directory, in pages. */
  list(directory: string): AsyncIterable<readonly string[]>;
  size(path: string): Promise<number>;
  /** Creates the directory and those above it. */
  mkdir(path: string): Promise<void>;
  /** Returns whether the directory was removed. */
  removeIfEmpty(directory: string): Promise<boolean>;
  syncDirectory(path: string): Promise<void>;
}

/** An interrupted `put` leaves a file with this ending. Retention removes it. */
const partialEnding = ".partial";
/** Objects are stored in TIMELINE/RUN/. Both names begin with a digit, unlike `lost+found`. */
const ownFolder = /^\d/;
const folderDepth = 2;

export class FolderStore implements ObjectStore {
  readonly location: string;
  readonly #files: Files;
  /** The last two folders whose directory entries were synced: the run's, and the one for its head. */
  #durableFolders: string[] = [];

  /** `root` is an absolute path. The first `put` creates it. */
  constructor(files: Files, root: string) {
    this.#files = files;
    this.location = root;
  }

  async put(name: string, pieces: readonly Uint8Array[]): Promise<void> {
    const files = this.#files;
    const path = `${this.location}/${name}`;
    const folder = parentDirectory(path);
    try {
      if (!this.#durableFolders.includes(folder)) await this.#makeFolder(folder);
      await files.write(path + partialEnding, pieces);
      await files.rename(path + partialEnding, path);
      await files.syncDirectory(folder);
    } catch (error) {
      this.#durableFolders = [];
      await files.unlink(path + partialEnding).catch(() => {});
      throw isOutOfSpace(error) ? new StorageFullError((error as Error).message) : error;
    }
  }

  get(name: string): Promise<Uint8Array | undefined> {
    return unlessMissing(this.#files.read(`${this.location}/${name}`)).catch((error: Error) => {
      throw isDiskError(error, "EACCES") ? new DeniedError(error.message) : error;
    });
  }

  async *list(prefix: string, { withSizes = false } = {}): AsyncGenerator<Listed[], void> {
    const folder = prefix.slice(0, prefix.lastIndexOf("/") + 1);
    const holdsFolders = folder.split("/").length <= folderDepth;
    const folders: string[] = [];
    for await (const names of this.#namesIn(folder)) {
      const page: Listed[] = [];
      for (const file of names) {
        const name = folder + file;
        if (!name.startsWith(prefix)) continue;
        if (holdsFolders && ownFolder.test(file)) folders.push(`${name}/`);
        else {
          const bytes = withSizes
            ? await unlessMissing(this.#files.size(`${this.location}/${name}`))
            : 0;
          if (bytes !== undefined) page.push({ name, bytes });
        }
      }
      yield page;
    }
    for (const each of folders) yield* this.list(each, { withSizes });
  }

  async folders(): Promise<string[]> {
    const folders: string[] = [];
    for await (const names of this.#namesIn(""))
      folders.push(...names.filter((name) => ownFolder.test(name)));
    return folders;
  }

  async remove(name: string): Promise<void> {
    await unlessMissing(this.#files.unlink(`${this.location}/${name}`));
    for (let folder = parentDirectory(name); folder !== "."; folder = parentDirectory(folder)) {
      if (!(await this.#files.removeIfEmpty(`${this.location}/${folder}`))) return;
      this.#durableFolders = [];
    }
  }

  async *#namesIn(folder: string): AsyncGenerator<readonly string[], void> {
    try {
      yield* this.#files.list(`${this.location}/${folder}`);
    } catch (error) {
      // Someone else's file may have a name that looks like one of our folders.
      const isFile = folder !== "" && isDiskError(error, "ENOTDIR");
      if (!isFile && !isDiskError(error, "ENOENT")) throw error;
    }
  }

  async #makeFolder(folder: string): Promise<void> {
    await this.#files.mkdir(folder);
    for (let path = folder; path !== parentDirectory(path); path = parentDirectory(path)) {
      const synced = this.#files.syncDirectory(parentDirectory(path));
      // Folders above the root may belong to somebody else, or be read-only.
      await (path.length > this.location.length ? synced : synced.catch(() => {}));
    }
    this.#durableFolders = [folder, ...this.#durableFolders.slice(0, 1)];
  }
}

const unlessMissing = <Result>(call: Promise<Result>): Promise<Result | undefined> =>
  call.catch((error: unknown) => {
    if (isDiskError(error, "ENOENT")) return undefined;
    throw error;
  });
