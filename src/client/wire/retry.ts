// Decides which failures are retried (client/v3/retry.go, retry_interceptor.go).
import { Code, errors } from "../../core/errors/index.ts";
import type { CallStatus } from "../../io/grpc-client/index.ts";

export const attemptsMax = 100;
const waitMs = 25;
const waitJitter = 0.1;

/** Before attempt number `attempt`: none within a round of half the endpoints, then a little. */
export function backoffMs(attempt: number, endpoints: number, chance: () => number): number {
  const quorum = Math.floor(endpoints / 2) + 1;
  if (attempt === 0 || attempt % quorum !== 0) return 0;
  return waitMs * (1 + waitJitter * (2 * chance() - 1));
}

/**
 * True when the call may have been carried out at most once if it is made again. clientv3 also repeats
 * writes that a server answered with Canceled; those may have been proposed, so we do not.
 */
export function mayRepeat(
  status: CallStatus,
  { isRepeatable, endpoints }: { isRepeatable: boolean; endpoints: number },
): boolean {
  if (status.isUnseen === true) return true;
  if (status.message === errors.notSupportedForLearner().message) return endpoints > 1;
  if (!isRepeatable) return false;
  return [Code.Unavailable, Code.Canceled, Code.DeadlineExceeded].some(
    (code) => code === status.code,
  );
}

const renewing: ReadonlySet<string> = new Set([
  errors.invalidAuthToken().message,
  errors.authOldRevision().message,
  // The server has forgotten whom a token belongs to.
  errors.userEmpty().message,
]);

/** The server did nothing, and will with a new token. */
export const wantsNewToken = (status: CallStatus): boolean => renewing.has(status.message);

const unserved: ReadonlySet<string> = new Set([
  errors.noLeader().message,
  errors.stopped().message,
  errors.timeout().message,
  errors.timeoutDueToLeaderFail().message,
  errors.timeoutDueToConnectionLost().message,
]);

/** The member is there, but cut off from the others, or going. */
export const isUnserved = (status: CallStatus): boolean => unserved.has(status.message);
