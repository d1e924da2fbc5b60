// Reads and writes member/db.authors. New revisions are appended without a sync, because a lost end only
// makes their authors unknown. The file is replaced when it has grown much larger than the table.
import type { Job } from "../../../base/index.ts";
import {
  type Disk,
  DiskError,
  type DiskFile,
  existsOn,
  parentDirectory,
  type Synced,
  unlinkIfThere,
} from "../../../io/host/index.ts";
import type { AuthorTable } from "./author-table.ts";
import {
  decodeFrames,
  type FramesEnd,
  noFrames,
  revisionsFrame,
  runFrame,
  sealFrame,
} from "./frames.ts";
import { type Claim, type Lineage, sharedClaim } from "./lineage.ts";

const MiB = 1024 * 1024;
/** No file that a member writes comes near this size. The rest of a larger one is not read. */
const fileBytesMax = 64 * MiB;
/** The free space that a new file must leave for the log and the database. */
const reservedBytes = 16 * MiB;

/** A file, and what has been written to it. */
interface Written {
  readonly file: DiskFile;
  readonly table: AuthorTable;
  lineage: Lineage | undefined;
  end: FramesEnd;
  revision: number;
}

export class AuthorsFile {
  readonly #disk: Disk;
  readonly #path: string;
  readonly #temporaryPath: string;
  readonly #slackBytes: number;
  #written: Written | undefined;

  /** The file may be `slackBytes` larger than its table. */
  constructor(disk: Disk, path: string, slackBytes: number) {
    this.#disk = disk;
    this.#path = path;
    this.#temporaryPath = `${path}.tmp`;
    this.#slackBytes = slackBytes;
  }

  get exists(): boolean {
    return existsOn(this.#disk, this.#path);
  }

  /** Returns the authors that are proved to belong to a database with this lineage, if there are any. */
  load(
    database: Lineage,
    blockLength: number,
  ): { readonly table: AuthorTable; readonly claim: Claim } | undefined {
    const file = this.#disk.open(this.#path);
    try {
      const bytes = new Uint8Array(Math.min(file.size(), fileBytesMax));
      const length = file.readInto(bytes, 0, bytes.length, 0);
      const { table, lineage, end } = decodeFrames(bytes.subarray(0, length), blockLength);
      if (lineage === undefined) return undefined;
      const claim = sharedClaim(database, lineage);
      table.dropAfter(claim.revision);
      if (table.lastRevision === 0) return undefined;
      this.#written = { file, table, lineage, end, revision: table.lastRevision };
      return { table, claim };
    } finally {
      if (this.#written === undefined) file.close();
    }
  }

  /** Saves the revisions that the table has now. Only one such job runs at a time. Throws DiskError. */
  *saving(table: AuthorTable, lineage: Lineage): Job {
    const written = this.#written;
    if (written?.table === table && written.end.position <= table.bytes + this.#slackBytes) {
      yield* appending(written, lineage);
    } else yield* this.#replacing(table, lineage);
  }

  /** Removes what a crash has left of a new file. */
  removeTemporary(): void {
    if (existsOn(this.#disk, this.#temporaryPath)) this.#disk.unlink(this.#temporaryPath);
  }

  remove(): void {
    unlinkIfThere(this.#disk, this.#path);
  }

  /** Must not be called while `saving` runs. */
  close(): void {
    this.#written?.file.close();
    this.#written = undefined;
  }

  *#replacing(table: AuthorTable, lineage: Lineage): Job {
    const disk = this.#disk;
    const directory = parentDirectory(this.#path);
    if (disk.freeBytes(directory) < table.bytes + reservedBytes) {
      throw new DiskError("write", this.#temporaryPath, "ENOSPC");
    }
    const file = disk.open(this.#temporaryPath, { create: true, truncate: true });
    const written: Written = { file, table, lineage: undefined, end: noFrames, revision: 0 };
    try {
      yield* appending(written, lineage);
      this.close();
      disk.rename(this.#temporaryPath, this.#path);
    } catch (error) {
      file.close();
      unlinkIfThere(disk, this.#temporaryPath);
      throw error;
    }
    this.#written = written;
    yield* waitingFor((done) => disk.syncDirectory(directory, done));
  }
}

function* appending(written: Written, lineage: Lineage): Job {
  const { file, table } = written;
  const { lastRevision } = table;
  const isNewRun = written.lineage !== lineage;
  if (isNewRun) {
    yield* appendingFrame(written, runFrame(lineage));
    written.lineage = lineage;
  }
  while (written.revision < lastRevision) {
    const block = table.blockFrom(written.revision + 1)!;
    const revision = block.lastRevision;
    yield* appendingFrame(written, revisionsFrame(block, block.positionOf(written.revision + 1)));
    written.revision = revision;
  }
  // Sync the start of each run. The database names only its last two runs, so a file that lost two
  // runs in a power failure could no longer be matched with it.
  if (isNewRun) yield* waitingFor((done) => file.sync(done));
}

function* appendingFrame(written: Written, frame: Uint8Array): Job {
  const end = sealFrame(frame, written.end);
  yield* waitingFor((done) => written.file.writeInBackground(frame, written.end.position, done));
  written.end = end;
}

/** Starts an operation of the disk, and suspends the job until it is done. Throws its error. */
function* waitingFor(start: (done: Synced) => void): Job {
  let result: { readonly error: Error | undefined } | undefined;
  let resume: (() => void) | undefined;
  start((error) => {
    result = { error };
    resume?.();
  });
  if (result === undefined) yield (task) => void (resume = () => task.resume());
  if (result!.error !== undefined) throw result!.error;
}
