// The retry loop of optimistic writes.
import { Code } from "../core/errors/index.ts";
import type { CallOptions } from "./options.ts";
import type { Session } from "./session.ts";
import { abortedError, CallError, exponentialBackoffMs } from "./wire/index.ts";

/** After a conflict, each writer waits for a random time, so that most retries succeed. */
const backoff = { minMs: 4, maxMs: 250 };

export const conflict = Symbol("conflict");

/**
 * Runs `attempt` until it returns something other than `conflict`.
 *
 * An explicit timeout applies to the whole operation. The client's default timeout applies to each
 * request and limits the retries, but does not interrupt a slow callback of the user.
 */
export async function retryOnConflict<Result>(
  session: Session,
  options: CallOptions,
  attempt: (signal: AbortSignal) => Promise<Result | typeof conflict>,
): Promise<Result> {
  const { host } = session;
  using scope = session.abortScope([options.signal], options.timeoutMs);
  const endsMs = host.nowMs() + (options.timeoutMs ?? session.timeoutMs);
  for (let conflicts = 0; ; conflicts++) {
    const result = await attempt(scope.signal);
    if (result !== conflict) return result;
    if (conflicts > 0 && host.nowMs() >= endsMs) {
      const cause = new Error(`gave up after ${conflicts + 1} conflicts with other writers`);
      const details = { cause, isRetryable: true };
      throw new CallError(Code.DeadlineExceeded, "context deadline exceeded", details);
    }
    await session.sleep(exponentialBackoffMs(conflicts, backoff, host.random), scope.signal);
    if (scope.signal.aborted) throw abortedError(scope.signal);
  }
}
