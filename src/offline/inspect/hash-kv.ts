// Computes the HashKV of a database file, as its member would (etcdutl's hashkv).
import { runToEnd } from "../../base/index.ts";
import { type KeyValueHash, Store } from "../../core/mvcc/index.ts";
import type { Disk } from "../../io/host/index.ts";
import { type LockOptions, withFileName, openBackend } from "../database-file.ts";

/**
 * The hash of all records up to `revision`, 0 being the newest one. The file stays as it is. Throws
 * DiskError, UnusableFileError, and EtcdError for a revision that is compacted or in the future.
 */
export async function hashFile(
  file: { readonly disk: Disk; readonly path: string; readonly revision: number } & LockOptions,
): Promise<KeyValueHash> {
  const backend = await openBackend({ ...file, readOnly: true });
  try {
    return withFileName(file.path, () =>
      runToEnd(new Store(backend).hashByRevision(file.revision)),
    );
  } finally {
    backend.close();
  }
}
