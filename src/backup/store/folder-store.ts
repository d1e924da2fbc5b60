// Backups as files below a folder.
import { isDiskError, parentDirectory } from "../../io/host/index.ts";
import type { Files } from "./files.ts";
import type { Listed, ObjectStore } from "./object-store.ts";

/** An interrupted `put` leaves a file with this ending. Retention removes it. */
const partialEnding = ".partial";
/** Objects lie in TIMELINE/RUN/. Both names begin with a digit, unlike `lost+found`. */
const ownFolder = /^\d/;
const folderDepth = 2;

export class FolderStore implements ObjectStore {
  readonly location: string;
  readonly #files: Files;
  /** The last folders whose own names were made durable: that of a run, and that of its head. */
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
      throw error;
    }
  }

  get(name: string): Promise<Uint8Array | undefined> {
    return unlessMissing(this.#files.read(`${this.location}/${name}`));
  }

  async list(): Promise<Listed[]> {
    const found: Listed[] = [];
    const visit = async (prefix: string, depth: number): Promise<void> => {
      const entries = await unlessMissing(this.#files.list(`${this.location}/${prefix}`));
      for (const { name, size, isDirectory } of entries ?? []) {
        if (!isDirectory) found.push({ name: prefix + name, bytes: size });
        else if (depth < folderDepth && ownFolder.test(name))
          await visit(`${prefix}${name}/`, depth + 1);
      }
    };
    await visit("", 0);
    return found;
  }

  async remove(name: string): Promise<void> {
    await unlessMissing(this.#files.unlink(`${this.location}/${name}`));
    for (let folder = parentDirectory(name); folder !== "."; folder = parentDirectory(folder)) {
      if (!(await this.#files.removeIfEmpty(`${this.location}/${folder}`))) return;
      this.#durableFolders = [];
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
