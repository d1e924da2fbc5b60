// Determines the users and roles at the restored moment.
//
// A change to users creates no revision and no watch event. The writer finds it by polling, and
// records an image of all users and roles with the two revisions between which the change happened.
// For a moment between those revisions, either state may be right, so the restore fails unless the
// operator chooses.
//
// If the change happened while the revision stayed the same, only its timestamp places it before or
// after a requested time. The timestamps of the surrounding batches are then checked for signs that
// the writer's clock jumped.
import type { Backend } from "../../core/mvcc/index.ts";
import {
  type AuthImage,
  isEnabledIn,
  readAuth,
  storedAuthVersion,
  usersDigestOf,
  writeAuth,
} from "../archive/auth-image.ts";
import { type AuthChange, type BatchHead, type ClockJump, heartbeatMs } from "../archive/batch.ts";
import { DamagedObjectError } from "../archive/envelope.ts";
import { jitterMs, type Point } from "../archive/names.ts";

/** Which users to restore if they changed at about the restored moment. */
export type UsersChoice = "before" | "after";

/** The snapshot and the batches are from two clusters. Unlike damage, that also matters after the moment. */
export class OtherUsersError extends DamagedObjectError {}

/** This many batches after a change are searched for evidence that its timestamp is wrong. */
const stampCheckBatches = 32;

export class AuthReplay {
  readonly #backend: Backend;
  readonly #target: Point;
  /** The users of a snapshot without keys, if keys are to be added to it. */
  readonly #keyless: { version: number; digest: string | undefined } | undefined;
  /** The highest auth version that had certainly been reached at the restored moment. */
  #version: number;
  /** The users and roles of `#version`, or undefined if the snapshot already has them. */
  #image: AuthImage | undefined;
  /** The highest auth version seen in the snapshot or a batch. */
  #seenVersion: number;
  /** The first change that could be either before or after the restored moment. */
  #doubtful: (AuthChange & { isOldFormat: boolean }) | undefined;
  /** Every change to users up to this revision has been read. */
  #knownUntil: number;
  /** The version of a change that the writer had noticed, but not yet stored. */
  #pendingVersion = 0;
  #lastRevision: number;
  /** The latest timestamp among the batches at the target's revision and the one before them. */
  #latestMs = -Infinity;
  /** The first change that is placed after the restored moment by its timestamp alone. */
  #late: { change: AuthChange; batchesLeft: number } | undefined;
  /** The timestamp of the last batch before that change, and before the restored moment. */
  #beforeLateMs = -Infinity;
  /** The last recorded jump of the clock, unless it has been undone. */
  #jump: ClockJump | undefined;
  /** The snapshot is dated after the restored moment, and the clock has not jumped since. */
  #beganAhead: boolean;

  /**
   * The number of batches at the target's revision whose timestamps are so much later that the
   * clock may have jumped forward.
   */
  #leaptBatches = 0;

  constructor(backend: Backend, snapshot: Point, target: Point) {
    this.#backend = backend;
    this.#target = target;
    this.#version = this.#seenVersion = storedAuthVersion(backend);
    this.#knownUntil = this.#lastRevision = snapshot.revision;
    this.#beganAhead = snapshot.timeMs > target.timeMs;
    if (snapshot.revision === 1 && target.revision > 1)
      this.#keyless = { version: this.#version, digest: usersDigestOf(readAuth(backend), 1) };
  }

  /** Whether later batches cannot change the result. */
  get isDone(): boolean {
    const mayLeapBack = this.#leaptBatches > 0 && this.#leaptBatches <= stampCheckBatches;
    return this.#isSettled && !mayLeapBack && (this.#late?.batchesLeft ?? 0) <= 0;
  }

  /** Whether every change that could precede the restored moment has been read. */
  get #isSettled(): boolean {
    const { revision } = this.#target;
    return this.#knownUntil > revision || (this.#knownUntil === revision && !this.#isPending);
  }

  get #isPending(): boolean {
    return this.#pendingVersion > this.#seenVersion;
  }

  /** Must be called with the head of every batch, in order. @throws DamagedObjectError */
  read(head: BatchHead): void {
    if (this.#contradictsSnapshot(head))
      throw new OtherUsersError("the snapshot belongs to another cluster: it has other users");
    for (const jump of head.clockJumps ?? []) this.#addJump(jump);
    for (const change of head.authChanges ?? []) this.#add(change, false);
    if (head.auth !== undefined) {
      // Such a batch shows only that a change was noticed within it.
      const { revision, timeMs, auth: image } = head;
      this.#add({ after: this.#lastRevision, revision, timeMs, image }, true);
    }
    if (head.authVersion > this.#seenVersion)
      throw new DamagedObjectError(
        `the backup is missing a change to users before revision ${head.revision}`,
      );
    const late = this.#late;
    if (late === undefined && head.timeMs <= this.#target.timeMs) this.#beforeLateMs = head.timeMs;
    if (late !== undefined && late.batchesLeft-- > 0) {
      // A clock that returns from a leap lands after the time at which it leapt.
      const mayHaveReturned = head.timeMs >= this.#beforeLateMs - jitterMs;
      if (mayHaveReturned && head.timeMs < late.change.timeMs - jitterMs)
        this.#doubtful ??= { ...late.change, isOldFormat: false };
    }
    if (head.revision !== this.#target.revision) this.#leaptBatches = 0;
    else if (this.#leaptBatches > 0 || head.timeMs > this.#target.timeMs + 2 * heartbeatMs)
      this.#leaptBatches++;
    const isBefore = head.revision < this.#target.revision;
    // Ignore the time of a lagging writer's batch, which may be later than user changes in the
    // following batches.
    const closedMs = (head.lags?.length ?? 0) > 0 ? -Infinity : head.timeMs;
    this.#latestMs = isBefore ? closedMs : Math.max(this.#latestMs, closedMs);
    this.#lastRevision = head.revision;
    this.#knownUntil = Math.max(this.#knownUntil, head.authKnownUntil ?? head.revision);
    this.#pendingVersion = head.pendingAuthVersion ?? 0;
  }

  /**
   * Writes the users into the database. Returns a warning if they are not certain.
   * @throws if they changed at about the restored moment, and `choice` does not resolve that.
   */
  finish(choice: UsersChoice | undefined): string | undefined {
    const { revision } = this.#target;
    if (this.#image !== undefined) writeAuth(this.#backend, this.#image);
    const doubtful = this.#doubtful;
    if (doubtful !== undefined && doubtful.image.version > this.#version) {
      const { after, image, isOldFormat } = doubtful;
      const isByClock = after === doubtful.revision;
      const when = isByClock
        ? "while the clock of a backup process was wrong"
        : `between revisions ${after} and ${doubtful.revision}`;
      const doubt = `users or roles changed ${when}`;
      const enablesAuth = isEnabledIn(image.version) && !isEnabledIn(this.#version);
      const chosen = choice ?? (isOldFormat ? (enablesAuth ? "after" : "before") : undefined);
      if (chosen === undefined) {
        throw new Error(
          `${doubt}, so their state at that moment is not known. ` +
            `Choose --at ${isByClock ? after : `${after} or --at ${doubtful.revision}`}, ` +
            "or add --users before or --users after",
        );
      }
      if (chosen === "after") writeAuth(this.#backend, image);
      return `${doubt}; the users and roles from ${chosen} the change are restored`;
    }
    if (this.#isSettled) return undefined;
    if (!this.#isPending)
      return `users and roles were last checked at revision ${this.#knownUntil}`;
    const doubt =
      `users or roles changed after revision ${this.#knownUntil}, ` +
      "and the backup does not include that change";
    if (choice === "before" || this.#knownUntil === revision) return doubt;
    throw new Error(`${doubt}. Choose --at ${this.#knownUntil}, or add --users before`);
  }

  /** A snapshot without keys fits the changes of any cluster, so only its users can show a mismatch. */
  #contradictsSnapshot(head: BatchHead): boolean {
    const { authVersion, authKnownUntil = 0, authChanges = [], usersDigest } = head;
    if (this.#keyless === undefined || authVersion === 0) return false;
    const { version, digest } = this.#keyless;
    if (authChanges.some(({ after, image }) => after > 1 && image.version <= version)) return true;
    if (authVersion < version) return authKnownUntil > 1;
    return authVersion === version && (usersDigest ?? digest) !== digest;
  }

  /** Once the clock has returned from a brief leap ahead, that leap casts no doubt on later changes. */
  #addJump(jump: ClockJump): void {
    const last = this.#jump;
    const backMs = jump.fromMs - jump.toMs;
    const undoes = last !== undefined && Math.abs(last.toMs - last.fromMs - backMs) <= jitterMs;
    const wasBrief = undoes && jump.fromMs - last.toMs <= 2 * heartbeatMs;
    const hasReturned = backMs > 0 && (wasBrief || this.#beganAhead);
    if (hasReturned) this.#latestMs = Math.min(this.#latestMs, jump.toMs);
    this.#jump = undoes || hasReturned ? undefined : jump;
    this.#beganAhead = false;
  }

  #add(change: AuthChange, isOldFormat: boolean): void {
    const { after, revision, timeMs, image } = change;
    const target = this.#target;
    this.#seenVersion = Math.max(this.#seenVersion, image.version);
    if (image.version <= this.#version) return;
    // Within the target's revision, only the timestamp can tell whether the change came first.
    const isByTime = after === target.revision && revision === after && target.timeMs < Infinity;
    if (isByTime && timeMs > target.timeMs)
      this.#late ??= { change, batchesLeft: stampCheckBatches };
    else if (isByTime && timeMs < this.#latestMs - jitterMs)
      this.#doubtful ??= { ...change, isOldFormat };
    else if (revision <= target.revision) [this.#version, this.#image] = [image.version, image];
    else if (after < target.revision) this.#doubtful ??= { ...change, isOldFormat };
  }
}
