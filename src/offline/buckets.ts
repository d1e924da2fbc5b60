// Clears a bucket of a database file, and finds its newest revision.
import { emptyBytes, ownBytes } from "../base/index.ts";
import { type Backend, type BucketName, mainOfKey } from "../core/mvcc/index.ts";
import type { Disk } from "../io/host/index.ts";
import { openDatabase } from "./database-file.ts";

export function clearBucket(backend: Backend, bucket: BucketName): void {
  const keys: Uint8Array[] = [];
  backend.visit(bucket, emptyBytes, undefined, (key) => keys.push(ownBytes(key)) > 0);
  for (const key of keys) backend.delete(bucket, key);
}

/** The revision of the last record; 0 when there is none. */
export async function newestRevision(disk: Disk, path: string): Promise<number> {
  const database = await openDatabase({ disk, path, readOnly: true });
  try {
    const { view } = database;
    const records = view.bucket("key");
    if (records === undefined) return 0;
    const cursor = view.cursor(records);
    return cursor.last() ? mainOfKey(cursor.key) : 0;
  } finally {
    database.close();
  }
}
