// Errors as the page shows them.
import { errorText } from "../../base/index.ts";
import { Code, EtcdError, isCompacted } from "../../client/index.ts";
import { isStaleToken } from "../../client/wire/index.ts";
import { RefusedWrite } from "../../configuration/history/index.ts";
import { errors } from "../../core/errors/index.ts";

export interface Failure {
  readonly message: string;
  /** The page asks for a name and password, then repeats the call. */
  readonly needsSignIn: boolean;
}

export class SignInNeeded extends Error {
  constructor() {
    super("Sign in to continue.");
  }
}

/** An error as the page shows it. */
export function failureOf(error: unknown): Failure {
  if (error instanceof SignInNeeded) return { message: error.message, needsSignIn: true };
  if (error instanceof RefusedWrite)
    return { message: `Nothing was written, because ${error.reason}.`, needsSignIn: false };
  if (!(error instanceof EtcdError)) return { message: errorText(error), needsSignIn: false };
  return {
    message: explained(error),
    needsSignIn: isStaleToken(error.message),
  };
}

function explained(error: EtcdError): string {
  const { code, message, compactRevision, cause } = error;
  if (code === Code.PermissionDenied) return `Your roles do not allow this (${message}).`;
  if (code === Code.DeadlineExceeded || code === Code.Unavailable)
    return `The cluster did not respond (${errorText(cause ?? error)}).`;
  if (message === errors.authNotEnabled().message)
    return "Authentication is off. Reload the page to continue without signing in.";
  if (message === errors.noSpace().message)
    return "The database is full. Recover space on the Cluster page.";
  if (!isCompacted(error)) return message;
  const oldest =
    compactRevision === undefined ? "" : ` The oldest available revision is ${compactRevision}.`;
  return `That part of the history was compacted and is no longer available.${oldest}`;
}
