// Checks the consistency of a database's pages, as `bbolt check` does.
import type { Database } from "../io/bbolt/index.ts";
import type { Disk } from "../io/host/index.ts";
import { UnusableFileError } from "./foreign-file.ts";
import { openDatabase } from "./database-file.ts";

/** Throws an error that lists the damaged pages. `name` is the file's name as the user gave it. */
export function checkPages(database: Database, name: string): void {
  const problems = database.check();
  for (const bucket of ["key", "meta"]) {
    if (problems.length > 0 || database.view.bucket(bucket) !== undefined) continue;
    throw new UnusableFileError(`invalid database: ${name} is missing etcd's bucket "${bucket}"`);
  }
  if (problems.length === 0) return;
  const head = `snapshot file integrity check failed. ${problems.length} errors found.`;
  throw new UnusableFileError([head, ...problems, `${name} is damaged`].join("\n"));
}

/** Like `checkPages`, for an internal copy of the user's file. */
export async function assertSound(file: {
  readonly disk: Disk;
  readonly path: string;
  readonly name: string;
}): Promise<void> {
  const database = await openDatabase({ ...file, readOnly: true });
  try {
    checkPages(database, file.name);
  } catch (error) {
    if (!(error instanceof UnusableFileError)) throw error;
    throw new UnusableFileError(error.message.replaceAll(file.path, file.name));
  } finally {
    database.close();
  }
}
