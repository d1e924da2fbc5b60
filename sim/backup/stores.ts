// Stores for simulated backups: the real folder store on a simulated disk, and an unreliable link to it.
import { type Files, FolderStore } from "../../src/backup/store/folder-store.ts";
import {
  type Listed,
  type ObjectStore,
  TransientError,
} from "../../src/backup/store/object-store.ts";
import { concatBytes, type RandomSource } from "../../src/base/index.ts";
import { type Disk, existsOn, readWholeFile, writeWholeFile } from "../../src/io/host/index.ts";
import type { Loop, Process } from "../loop.ts";

const storeRoot = "/backups";

export function folderOn(disk: Disk): ObjectStore {
  const files: Files = {
    read: async (path) => readWholeFile(disk, path),
    write: async (path, pieces) => writeWholeFile(disk, path, concatBytes(pieces)),
    rename: async (from, to) => disk.rename(from, to),
    unlink: async (path) => disk.unlink(path),
    async *list(path) {
      yield disk.readdir(path);
    },
    size: async (path) => disk.stat(path)!.size,
    mkdir: async (path) => disk.mkdir(path),
    syncDirectory: async (path) => disk.syncDirectoryNow(path),
    removeIfEmpty: async (path) => {
      const isEmpty = existsOn(disk, path) && disk.readdir(path).length === 0;
      if (isEmpty) disk.rmtree(path);
      return isEmpty;
    },
  };
  return new FolderStore(files, storeRoot);
}

export interface Link {
  readonly loop: Loop;
  readonly random: RandomSource;
  /** The percentage of requests that currently fail. */
  readonly failurePercent: () => number;
}

const delayUsMax = 40_000;
const lateUsMax = 3_000_000;

/** Requests take time and outlive their sender. A failed one may still be carried out, seconds later. */
export function remote(
  store: ObjectStore,
  sender: Process,
  { loop, random, failurePercent }: Link,
): ObjectStore {
  const send = <Result>(request: () => Promise<Result>): Promise<Result> =>
    new Promise((resolve, reject) => {
      const answer = (settle: () => void): void =>
        void loop.after(random.below(delayUsMax), sender, "store answers", settle);
      if (random.below(100) < failurePercent()) {
        answer(() => reject(new TransientError("the connection was cut")));
        if (random.below(3) === 0)
          loop.after(random.below(lateUsMax), undefined, "late request", () => void request());
        return;
      }
      loop.after(random.below(delayUsMax), undefined, "request", () => {
        void request().then(
          (result) => answer(() => resolve(result)),
          (error: Error) => answer(() => reject(error)),
        );
      });
    });
  return {
    location: store.location,
    put: (name, pieces) => send(() => store.put(name, pieces)),
    get: (name) => send(() => store.get(name)),
    async *list(prefix) {
      yield await send(async () => {
        const all: Listed[] = [];
        for await (const page of store.list(prefix)) all.push(...page);
        return all;
      });
    },
    folders: () => send(() => store.folders()),
    remove: (name) => send(() => store.remove(name)),
  };
}
