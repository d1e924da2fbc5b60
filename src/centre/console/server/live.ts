// Keeps a live view within its user's rights. etcd checks them only when a watch begins.
import { Code, op, type WatchEvent, type WatchOptions } from "../../../client/index.ts";
import type { RangeSet } from "../../operations/index.ts";
import type { Context } from "./context.ts";

const liveIntervalMs = 200;
const idleCheckMs = 2000;

/** The codes for a revoked permission, an expired token and a changed password. */
const refusedUser: ReadonlySet<number> = new Set([
  Code.PermissionDenied,
  Code.Unauthenticated,
  Code.InvalidArgument,
]);

interface LiveSource<Answer> {
  readonly ranges: RangeSet;
  readonly options: Pick<WatchOptions, "revision" | "previous">;
  /** Each range has its own watch, so only the events of one range arrive in order. */
  readonly collect: (event: WatchEvent) => void;
  /** Takes what was collected. Undefined if there is nothing new. */
  readonly take: () => Promise<Answer | undefined>;
}

/**
 * Yields the collected changes a few times a second. The login and the permissions are checked
 * again before each response.
 *
 * It ends when a watch resumes after an interruption, so that the page reads everything again. The
 * cluster may have been restored meanwhile, and a watch can verify only the events that it has seen.
 */
export async function* liveAnswers<Answer>(
  { etcd, login, clock, signal }: Context,
  { ranges, options, collect, take }: LiveSource<Answer>,
): AsyncGenerator<Answer> {
  let failure: unknown;
  // The signal aborts when the response ends, and that closes the watches.
  const watches = ranges.map((range) => etcd.watch(range, { ...options, signal }));
  const follow = async (events: AsyncIterable<WatchEvent>): Promise<void> => {
    for await (const event of events) collect(event);
  };
  Promise.all(watches.map(follow)).catch((error: unknown) => (failure ??= error));
  // Any read may be the first to find that the login has ended, and the page must then ask for a new one.
  const explain = async (error: unknown): Promise<never> => {
    await login?.verify();
    throw error;
  };
  let wasCurrent = false;
  let wasInterrupted = false;
  for (let checkedMs = clock.nowMs(); !signal.aborted;) {
    await new Promise<void>((resolve) => void clock.after(liveIntervalMs, resolve));
    // A watch retries forever after such an error, so the page would still look live.
    for (const { error } of watches)
      if (error !== undefined && refusedUser.has(error.code)) failure ??= error;
    const isCurrent = watches.every((watch) => watch.isCurrent);
    if (isCurrent && wasInterrupted && failure === undefined) return;
    wasInterrupted ||= wasCurrent && !isCurrent;
    wasCurrent = isCurrent;
    const answer = failure === undefined ? await take().catch(explain) : undefined;
    const isDue = (answer ?? failure) !== undefined || clock.nowMs() - checkedMs > idleCheckMs;
    if (isDue) {
      checkedMs = clock.nowMs();
      await login?.verify();
      // etcd checks the permissions of both branches, but reads nothing here.
      const probes = ranges.map((range) => etcd.txn().else(op.list(range)));
      await Promise.all(probes.map((probe) => probe.commit({ idempotent: true, signal }))).catch(
        explain,
      );
    }
    if (failure !== undefined) throw failure;
    if (answer !== undefined) yield answer;
  }
}
