// Keeps this member's record of which user made each revision.
//
// The authors are held in memory (author-table.ts), and saved to a file in the background whenever
// the database commits (authors-file.ts). Each commit also stores a "stamp" in the database, which
// lets the next start prove that the file describes the same history (lineage.ts). Authors for
// which there is no such proof are discarded, because an unknown author is better than a wrong one.
// After a snapshot, the same proof lets the member copy the sender's authors (transfer.ts).
import { Budget, type Job } from "../../../base/index.ts";
import { type Store, visitModRevisions } from "../../../core/mvcc/index.ts";
import {
  type Cancel,
  type Clock,
  type Disk,
  drive,
  type Log,
  type Random,
} from "../../../io/host/index.ts";
import { AuthorTable, endOfLease } from "./author-table.ts";
import { AuthorsFile } from "./authors-file.ts";
import {
  beginRun,
  type Claim,
  decodeLineage,
  encodeLineage,
  type Lineage,
  noClaim,
  sharedClaim,
} from "./lineage.ts";
import { type AuthorPeers, decodeRequest, encodePage, fetchingAuthors } from "./transfer.ts";

/**
 * The bound on each of the record's three parts: the newest revisions, the older revisions that keys
 * still have, and the growth until it is next pruned. It is about a million revisions.
 */
const partBytesMax = 10 * 1024 * 1024;
/** The author of a change is unknown if the user has a longer name. */
const nameLengthMax = 1024;
const blockLength = 4096;
const retryMs = 10_000;
/** The time, in about µs, of one step of pruning. */
const stepBudget = 500;

export interface AuthorsLocation {
  readonly disk: Disk;
  readonly path: string;
  /** Smaller sizes than those above, with which a test reaches the bounds. */
  readonly sizes?: Sizes | undefined;
  /** Replaces the member's own requests to its peers, in the simulator. */
  readonly ask?: AuthorPeers["ask"];
}

interface Sizes {
  readonly partBytesMax: number;
  readonly blockLength: number;
}

interface Deps extends AuthorsLocation {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly peers?: AuthorPeers | undefined;
}

/** The member's database, and the store on it. */
interface Database {
  readonly store: Store;
  readonly stamped: {
    /** See `FileBackend.authorsStamp`. */
    authorsStamp?: Uint8Array | undefined;
    commit(done: () => void): void;
  };
}

export class AuthorRecord {
  readonly #deps: Deps;
  readonly #sizes: Sizes;
  readonly #file: AuthorsFile;
  #database: Database;
  #table: AuthorTable;
  /** The history that the file and the database were proved to share at startup. */
  #loaded: Claim = noClaim;
  /** Undefined until the first author is recorded or expected, so that nothing is written while auth is off. */
  #lineage: Lineage | undefined;
  #savedRevision = 0;
  /** The revision up to which the authors must be saved. Later ones wait for their own commit. */
  #dueRevision = 0;
  #isSaving = false;
  #afterSaving: (() => void) | undefined;
  #retryAtMs = -Infinity;
  #hasWarned = false;
  /** Infinity while the table is being pruned. */
  #pruneAtBytes = 0;
  #cancelPruning: Cancel = () => {};
  /** Set while the authors of a snapshot are being copied from its sender. */
  #cancelCopying: Cancel | undefined;

  constructor(deps: Deps, database: Database) {
    this.#deps = deps;
    this.#database = database;
    this.#sizes = deps.sizes ?? { partBytesMax, blockLength };
    this.#table = new AuthorTable(this.#sizes.blockLength);
    this.#file = new AuthorsFile(deps.disk, deps.path, this.#sizes.partBytesMax / 2);
    this.#attempt(() => this.#load());
  }

  /** Returns the user's name or `endOfLease`, or undefined if the author is unknown. */
  authorOf(revision: number): string | undefined {
    return this.#table.authorOf(revision);
  }

  /** Records the revision that an entry has just made, with the user's name from its header. */
  add(revision: number, username: string, isRevocation: boolean): void {
    if (username === "" || username.length > nameLengthMax) return;
    this.#lineage ??= beginRun(this.#loaded, this.#deps.random);
    // A leader revokes an expired lease in root's name, so the entry does not tell whether root did it.
    this.#table.add(revision, isRevocation && username === "root" ? endOfLease : username);
  }

  /** Stamps the commit that is about to begin, and saves its authors in the background. */
  beforeCommit(): void {
    if (this.#lineage === undefined) return;
    const { store, stamped } = this.#database;
    const { current, previous } = this.#lineage;
    const committed = { run: current.run, revision: store.currentRevision };
    stamped.authorsStamp = encodeLineage({ current: committed, previous });
    if (this.#deps.clock.nowMs() >= this.#retryAtMs) this.#save();
    if (this.#table.bytes >= this.#pruneAtBytes) {
      this.#pruneAtBytes = Infinity;
      this.#cancelPruning = drive(this.#deps.clock, this.#pruning());
    }
  }

  /** The stamp for a peer's copy of the database's last commit. Undefined if there are no authors to offer. */
  get snapshotStamp(): Uint8Array | undefined {
    const hasRecord = this.#lineage !== undefined || this.#loaded !== noClaim;
    return hasRecord ? this.#database.stamped.authorsStamp : undefined;
  }

  /**
   * Responds to a peer's request for authors. Returns undefined unless this record is proved to have the
   * history of the peer's snapshot. It also does so while it is being copied itself, so that the peer
   * asks again instead of taking a part for the whole.
   */
  pageFor(body: Uint8Array): Uint8Array | undefined {
    const request = decodeRequest(body);
    if (request === undefined || this.#cancelCopying !== undefined) return undefined;
    const own = this.#lineage ?? { current: this.#loaded, previous: noClaim };
    const to = sharedClaim(request.lineage, own).revision;
    return to > 0 ? encodePage(this.#table, { from: request.from, to }) : undefined;
  }

  /**
   * Discards all authors, because a snapshot has replaced the database. Nothing proves that it continues
   * the same history: the leader may have been restored from a backup with the same ids. If the sender has
   * stamped the snapshot, its authors are copied in the background.
   */
  databaseReplaced(database: Database): void {
    this.#cancelPruning();
    this.#pruneAtBytes = 0;
    this.#database = database;
    this.#table = new AuthorTable(this.#sizes.blockLength);
    this.#loaded = noClaim;
    this.#lineage = undefined;
    this.#savedRevision = 0;
    this.#dueRevision = 0;
    this.#attempt(() => this.#discardFile());
    this.#cancelCopying?.();
    this.#cancelCopying = undefined;
    const { clock, peers, random } = this.#deps;
    const stamp = database.stamped.authorsStamp;
    if (stamp === undefined || peers === undefined) return;
    this.#lineage = beginRun(noClaim, random);
    this.#cancelCopying = drive(clock, this.#copying(peers, stamp));
  }

  /** Saves what is left. Call it after the database's last commit. */
  close(done: () => void): void {
    this.#cancelPruning();
    this.#cancelCopying?.();
    const finish = (): void => {
      this.#attempt(() => this.#file.close());
      done();
    };
    this.#save();
    if (this.#isSaving) this.#afterSaving = finish;
    else finish();
  }

  *#copying(peers: AuthorPeers, stamp: Uint8Array): Job {
    const { clock, log } = this.#deps;
    const { store, stamped } = this.#database;
    const revision = store.currentRevision;
    // The sender's record has three parts, and grows a little further while it is pruned.
    const limits = { blockLength: this.#sizes.blockLength, bytesMax: 4 * this.#sizes.partBytesMax };
    const table = yield* fetchingAuthors({ peers, clock, stamp, revision, ...limits });
    this.#cancelCopying = undefined;
    if (table === undefined) {
      log.warn("failed to copy the authors of earlier changes from a peer", { revision });
      return;
    }
    this.#cancelPruning();
    this.#pruneAtBytes = 0;
    table.append(this.#table);
    this.#table = table;
    this.#savedRevision = 0;
    // An idle member must commit too, because a commit stamps this run and saves the table. The new
    // file replaces the old one by a rename, and both are true of this run, so a crash may leave either.
    stamped.commit(() => {});
    log.info("copied the authors of earlier changes from a peer", { revision });
  }

  #load(): void {
    this.#file.removeTemporary();
    if (!this.#file.exists) return;
    const stamp = this.#database.stamped.authorsStamp;
    if (stamp === undefined) return this.#discardFile();
    const loaded = this.#file.load(decodeLineage(stamp), this.#sizes.blockLength);
    if (loaded === undefined) return this.#discardFile();
    this.#table = loaded.table;
    this.#loaded = loaded.claim;
    this.#savedRevision = loaded.table.lastRevision;
  }

  #discardFile(): void {
    if (!this.#file.exists) return;
    const { log, path } = this.#deps;
    log.info("discarding the authors of earlier changes, which may be of another history", {
      path,
    });
    this.#file.remove();
  }

  #save(): void {
    this.#dueRevision = this.#table.lastRevision;
    if (this.#isSaving || this.#savedRevision >= this.#dueRevision) return;
    this.#isSaving = true;
    drive(this.#deps.clock, this.#saving());
  }

  /** This job is never canceled, because its file must stay open until the disk has finished a write. */
  *#saving(): Job {
    try {
      do {
        const table = this.#table;
        const { lastRevision } = table;
        yield* this.#file.saving(table, this.#lineage!);
        if (table === this.#table) this.#savedRevision = lastRevision;
      } while (this.#savedRevision < this.#dueRevision);
      this.#hasWarned = false;
    } catch (error) {
      this.#retryAtMs = this.#deps.clock.nowMs() + retryMs;
      this.#warn(error);
    }
    this.#isSaving = false;
    this.#afterSaving?.();
  }

  *#pruning(): Job {
    const { store } = this.#database;
    const table = this.#table;
    const partBytes = this.#sizes.partBytesMax;
    const budget = new Budget(() => stepBudget);
    // The commit that began this job goes first.
    yield* budget.pause();
    const { compactedRevision, currentRevision } = store;
    const revision = Math.max(compactedRevision, table.oldestWithin(partBytes));
    // History begins with the versions at the compacted revision, so their authors are kept. If the record
    // does not reach back that far, it keeps those of the current versions, which are much faster to find.
    const keptAt = revision === compactedRevision ? revision : currentRevision;
    yield* table.pruning(
      { revision, keptBytesMax: partBytes },
      (keep) => visitModRevisions(store, keptAt, budget, keep),
      budget,
    );
    this.#pruneAtBytes = table.bytes + partBytes;
  }

  #attempt(action: () => void): void {
    try {
      action();
    } catch (error) {
      this.#warn(error);
    }
  }

  #warn(error: unknown): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    const { log, path } = this.#deps;
    log.warn("cannot use the authors file; authors may be unknown after a restart", {
      path,
      error,
    });
  }
}
