// Type guards for kinds of error. They are needed because all errors have the same class.
import { Code, errors } from "../core/errors/index.ts";
import { CallError } from "./wire/index.ts";

const hasMessage = (error: unknown, message: string): error is CallError =>
  error instanceof CallError && error.message === message;

/**
 * True if the requested revision was compacted. For a watch, the error's `compactRevision` is the
 * oldest revision that is still available.
 */
export const isCompacted = (error: unknown): error is CallError =>
  hasMessage(error, errors.compacted().message);

/** True if the lease has expired, was revoked, or never existed. */
export const isLeaseNotFound = (error: unknown): error is CallError =>
  hasMessage(error, errors.leaseNotFound().message);

/** True if the user's roles do not allow the call. */
export const isPermissionDenied = (error: unknown): error is CallError =>
  hasMessage(error, errors.permissionDenied().message);

/** True if a write reported an error but may still have been applied. Read the key to find out. */
export const isOutcomeUnknown = (error: unknown): error is CallError =>
  error instanceof CallError && error.isOutcomeUnknown;

const rolledBackText =
  "the cluster no longer has the history that this client has seen; it may have been restored from a backup";

/**
 * True if a watch failed because the cluster was rolled back to an earlier state, or was replaced
 * by another cluster. Events that the watch reported may have been undone, so read the keys again.
 */
export const isRolledBack = (error: unknown): error is CallError =>
  hasMessage(error, rolledBackText);

export const rolledBackError = (evidence: string): CallError =>
  new CallError(Code.DataLoss, rolledBackText, { cause: new Error(evidence) });

export function leaseNotFoundError(): CallError {
  const { code, message } = errors.leaseNotFound();
  return new CallError(code, message);
}
