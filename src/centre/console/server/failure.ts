// Errors as the page shows them.
import { errorText } from "../../../base/index.ts";
import { Code, EtcdError, isCompacted, isOutcomeUnknown } from "../../../client/index.ts";
import { isStaleToken } from "../../../client/wire/index.ts";
import { ProviderOutage } from "../../../connection/tokens/index.ts";
import { RefusedWrite } from "../../operations/index.ts";
import { errors } from "../../../core/errors/index.ts";

export interface Failure {
  readonly message: string;
  /**
   * - `signIn`: the page asks for a name and password, then repeats the call.
   * - `noResponse`: the page keeps what it shows, and says how old that is.
   * - `outcomeUnknown`: a write may or may not have happened.
   */
  readonly kind: "signIn" | "noResponse" | "outcomeUnknown" | "other";
}

export class SignInNeeded extends Error {
  constructor() {
    super("Sign in to continue.");
  }
}

export class OutcomeUnknown extends Error {}

/** etcd refuses a change of members with these errors, although one has the code of an outage. */
const quorumRefusals = [errors.unhealthy(), errors.memberNotEnoughStarted()];

const isQuorumRefusal = (error: EtcdError): boolean =>
  quorumRefusals.some(({ message }) => message === error.message);

const isUnanswered = ({ code }: EtcdError): boolean =>
  code === Code.DeadlineExceeded || code === Code.Unavailable;

function kindOf(error: unknown): Failure["kind"] {
  if (error instanceof SignInNeeded) return "signIn";
  if (error instanceof OutcomeUnknown) return "outcomeUnknown";
  if (error instanceof EtcdError && isQuorumRefusal(error)) return "other";
  if (error instanceof Error && [error, error.cause].some(isOutcomeUnknown))
    return "outcomeUnknown";
  if (error instanceof ProviderOutage) return "noResponse";
  if (!(error instanceof EtcdError)) return "other";
  if (isStaleToken(error.message) || error.code === Code.Unauthenticated) return "signIn";
  return isUnanswered(error) ? "noResponse" : "other";
}

function messageOf(error: unknown): string {
  if (error instanceof RefusedWrite) return `Nothing was written, because ${error.reason}.`;
  return error instanceof EtcdError ? explained(error) : errorText(error);
}

export const failureOf = (error: unknown): Failure => ({
  message: messageOf(error),
  kind: kindOf(error),
});

/** The client words a failed connection as Go's gRPC does, which buries the cause. */
const causeOf = (error: unknown): string =>
  errorText(error).replace(
    /latest balancer error: (?:.*desc = "(?:transport: )?(?:Error while dialing: )?(.*)")?/,
    "$1",
  );

function explained(error: EtcdError): string {
  const { code, message, compactRevision, cause } = error;
  if (cause instanceof ProviderOutage) return cause.message;
  if (code === Code.PermissionDenied) return `Your roles do not allow this (${message}).`;
  if (isQuorumRefusal(error))
    return `The cluster refused this change, to protect its quorum. First start or remove the members that are down (${message}).`;
  if (message === errors.futureRev().message) return "That revision does not exist yet.";
  if (isUnanswered(error)) return `The cluster did not respond (${causeOf(cause ?? error)}).`;
  if (message === errors.invalidAuthMgmt().message)
    return `While authentication is on, the user root and the role root cannot be deleted, and that user must keep that role (${message}).`;
  if (message === errors.authNotEnabled().message)
    return "Authentication is off. Reload the page to continue without signing in.";
  if (message === errors.noSpace().message)
    return "The database is full. Recover space on the Cluster page.";
  if (!isCompacted(error)) return message;
  const oldest =
    compactRevision === undefined ? "" : ` The oldest available revision is ${compactRevision}.`;
  return `That part of the history was compacted and is no longer available.${oldest}`;
}
