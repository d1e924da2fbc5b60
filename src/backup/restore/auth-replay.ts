// Finds the users and roles of a moment. The backup knows between which revisions they changed. For a moment
// in between it cannot say which are right, and a restore refuses unless the operator chooses.
import type { Backend } from "../../core/mvcc/index.ts";
import {
  type AuthImage,
  isEnabledIn,
  storedAuthVersion,
  writeAuth,
} from "../archive/auth-image.ts";
import { type AuthChange, type BatchHead, heartbeatMs } from "../archive/batch.ts";
import { DamagedObjectError } from "../archive/envelope.ts";
import { jitterMs, type Point } from "../archive/names.ts";

/** Which users to restore where they changed at about the restored moment. */
export type UsersChoice = "before" | "after";

/** This many batches after a change are searched for a sign that its time stamp is wrong. */
const stampCheckBatches = 32;

export class AuthReplay {
  readonly #backend: Backend;
  readonly #target: Point;
  /** The version that is certain to have been reached at the moment. */
  #version: number;
  #image: AuthImage | undefined;
  /** The highest version that the snapshot or a batch has held. */
  #seenVersion: number;
  /** The first change that may lie before or after the moment. */
  #doubtful: (AuthChange & { isOldFormat: boolean }) | undefined;
  #knownUntil: number;
  /** The version of a change that the writer had noticed, and not stored yet. */
  #pendingVersion = 0;
  #lastRevision: number;
  /** The latest stamp of the batches at the target's revision, and of the one before them. */
  #latestMs = -Infinity;
  /** The first change that only its stamp puts after the moment. */
  #late: { change: AuthChange; batchesLeft: number } | undefined;

  /** How many batches at the target's revision are stamped so long after its time that the clock may have leapt. */
  #leaptBatches = 0;

  constructor(backend: Backend, snapshot: Point, target: Point) {
    this.#backend = backend;
    this.#target = target;
    this.#version = this.#seenVersion = storedAuthVersion(backend);
    this.#knownUntil = this.#lastRevision = snapshot.revision;
  }

  /** Whether later batches cannot change the result. */
  get isDone(): boolean {
    const mayLeapBack = this.#leaptBatches > 0 && this.#leaptBatches <= stampCheckBatches;
    return this.#isSettled && !mayLeapBack && (this.#late?.batchesLeft ?? 0) <= 0;
  }

  get #isSettled(): boolean {
    const { revision } = this.#target;
    return this.#knownUntil > revision || (this.#knownUntil === revision && !this.#isPending);
  }

  get #isPending(): boolean {
    return this.#pendingVersion > this.#seenVersion;
  }

  /** Takes the head of every batch, in order. @throws DamageError */
  read(head: BatchHead): void {
    for (const change of head.authChanges ?? []) this.#add(change, false);
    if (head.auth !== undefined) {
      // Release 0.2 recorded only the batch in which it noticed a change.
      const { revision, timeMs, auth: image } = head;
      this.#add({ after: this.#lastRevision, revision, timeMs, image }, true);
    }
    if (head.authVersion > this.#seenVersion)
      throw new DamagedObjectError(
        `the backup is missing a change to users before revision ${head.revision}`,
      );
    const late = this.#late;
    if (late !== undefined && late.batchesLeft-- > 0 && head.timeMs < late.change.timeMs - jitterMs)
      this.#doubtful ??= { ...late.change, isOldFormat: false };
    if (head.revision !== this.#target.revision) this.#leaptBatches = 0;
    else if (this.#leaptBatches > 0 || head.timeMs > this.#target.timeMs + 2 * heartbeatMs)
      this.#leaptBatches++;
    const isBefore = head.revision < this.#target.revision;
    // A writer that is behind closes its batches after changes of users that belong to later ones.
    const closedMs = (head.lags?.length ?? 0) > 0 ? -Infinity : head.timeMs;
    this.#latestMs = isBefore ? closedMs : Math.max(this.#latestMs, closedMs);
    this.#lastRevision = head.revision;
    this.#knownUntil = Math.max(this.#knownUntil, head.authKnownUntil ?? head.revision);
    this.#pendingVersion = head.pendingAuthVersion ?? 0;
  }

  /**
   * Writes the users into the database. Returns a warning when they are not certain.
   * @throws when they changed at about the moment, and `choice` does not settle it.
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

  #add(change: AuthChange, isOldFormat: boolean): void {
    const { after, revision, timeMs, image } = change;
    const target = this.#target;
    this.#seenVersion = Math.max(this.#seenVersion, image.version);
    if (image.version <= this.#version) return;
    // Only the stamp can place a change within the target's revision.
    const isByTime = after === target.revision && revision === after && target.timeMs < Infinity;
    if (isByTime && timeMs > target.timeMs)
      this.#late ??= { change, batchesLeft: stampCheckBatches };
    else if (isByTime && timeMs < this.#latestMs - jitterMs)
      this.#doubtful ??= { ...change, isOldFormat };
    else if (revision <= target.revision) [this.#version, this.#image] = [image.version, image];
    else if (after < target.revision) this.#doubtful ??= { ...change, isOldFormat };
  }
}
