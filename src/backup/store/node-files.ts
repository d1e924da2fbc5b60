// The Files port on Node.
import * as promises from "node:fs/promises";
import { dirname } from "node:path";
import { DiskError } from "../../io/host/index.ts";
import type { FsCalls } from "./blocking-fs.ts";
import type { Files } from "./folder-store.ts";
import { isBug } from "../../base/index.ts";

/**
 * A file is synced after this many bytes. The folder may share its disk with a member, whose log
 * would wait behind one large sync.
 */
const syncedBytes = 1 << 20;

const pageNames = 256;

/**
 * The default file calls. A directory is read all at once, so that a running writer has little time
 * to change it meanwhile.
 */
const pooledFs: FsCalls = {
  ...promises,
  async openDirectory(path) {
    const names = await promises.readdir(path);
    return { read: async (count) => names.splice(-count), close() {} };
  },
};

const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? "EIO";

/**
 * Calls run one at a time, so a mount that hangs holds only one thread. By default that is a thread of
 * libuv's pool.
 */
export function nodeFiles(fs: FsCalls = pooledFs): Files {
  let last: Promise<unknown> = Promise.resolve();
  function queued<Result>(
    operation: string,
    path: string,
    call: () => Promise<Result>,
  ): Promise<Result> {
    const result = last.then(call).catch((error: unknown) => {
      if (isBug(error) && !Object.hasOwn(error as Error, "code")) throw error;
      throw new DiskError(operation, path, codeOf(error), error);
    });
    last = result.catch(() => {});
    return result;
  }
  return {
    read: (path) => queued("read", path, () => fs.readFile(path)),
    write: (path, pieces) => queued("write", path, () => write(fs, path, pieces)),
    rename: (from, to) => queued("rename", from, () => fs.rename(from, to)),
    unlink: (path) => queued("remove", path, () => fs.unlink(path)),
    async *list(path) {
      const directory = await queued("open", path, () => fs.openDirectory(path));
      const next = (): Promise<string[]> => queued("read", path, () => directory.read(pageNames));
      try {
        for (let names = await next(); names.length > 0; names = await next()) yield names;
      } finally {
        directory.close();
      }
    },
    size: async (path) => (await queued("open", path, () => fs.stat(path))).size,
    mkdir: (path) => queued("mkdir", path, () => mkdir(fs, path)),
    removeIfEmpty: (path) =>
      queued("remove", path, () => fs.rmdir(path)).then(
        () => true,
        () => false,
      ),
    syncDirectory: (path) => queued("sync", path, () => syncDirectory(fs, path)),
  };
}

async function write(fs: FsCalls, path: string, pieces: readonly Uint8Array[]): Promise<void> {
  const file = await fs.open(path, "w", 0o600);
  try {
    let unsynced = 0;
    for (const piece of pieces) {
      for (let at = 0; at < piece.length;) {
        if (unsynced >= syncedBytes) await file.datasync().then(() => (unsynced = 0));
        const { bytesWritten } = await file.write(piece.subarray(at, at + syncedBytes));
        at += bytesWritten;
        unsynced += bytesWritten;
      }
    }
    await file.datasync();
  } finally {
    await file.close();
  }
}

async function syncDirectory(fs: FsCalls, path: string): Promise<void> {
  // Windows flushes only handles that may write.
  const directory = await fs.open(path, process.platform === "win32" ? "r+" : "r");
  await directory.sync().finally(() => directory.close());
}

/**
 * Creates a directory and its parents. Node's recursive mkdir is not used, because it never returns
 * on some file systems that refuse new names.
 */
async function mkdir(fs: FsCalls, path: string): Promise<void> {
  if ((await fs.stat(path).catch(() => undefined)) !== undefined) return;
  if (dirname(path) !== path) await mkdir(fs, dirname(path));
  await fs.mkdir(path, 0o700).catch((error: unknown) => {
    if (codeOf(error) !== "EEXIST") throw error;
  });
}
