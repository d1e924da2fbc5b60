// Keeps a live view within its user's rights. etcd checks them only when a watch begins.
import { Code, type EtcdError, op } from "../../client/index.ts";
import type { KeyRange } from "../../operations/history/index.ts";
import type { Context } from "./context.ts";

const liveIntervalMs = 200;
const idleCheckMs = 2000;

/** A revoked permission, an expired token, a changed password. */
const refusedUser: ReadonlySet<number> = new Set([
  Code.PermissionDenied,
  Code.Unauthenticated,
  Code.InvalidArgument,
]);

interface LiveSource<Answer> {
  readonly range: KeyRange;
  /** The watch. It retries a refusal for ever, and the page would look live. */
  readonly events: { readonly error: Pick<EtcdError, "code"> | undefined };
  /** Reads the watch until it fails. */
  readonly collect: () => Promise<void>;
  /** Takes what was collected. Undefined if there is nothing new. */
  readonly take: () => Promise<Answer | undefined>;
}

/** Yields a few times a second. A shared console checks the login and the permission before each answer. */
export async function* liveAnswers<Answer>(
  { etcd, login, clock, signal }: Context,
  { range, events, collect, take }: LiveSource<Answer>,
): AsyncGenerator<Answer> {
  let failure: unknown;
  collect().catch((error: unknown) => (failure = error));
  for (let checkedMs = clock.nowMs(); !signal.aborted;) {
    await new Promise<void>((resolve) => void clock.after(liveIntervalMs, resolve));
    const { error } = events;
    if (error !== undefined && refusedUser.has(error.code)) failure ??= error;
    const answer = failure === undefined ? await take() : undefined;
    const isDue = (answer ?? failure) !== undefined || clock.nowMs() - checkedMs > idleCheckMs;
    if (login !== undefined && isDue) {
      checkedMs = clock.nowMs();
      await login.verify();
      // etcd checks the permissions of both branches, but reads nothing here.
      await etcd.txn().else(op.list(range)).commit({ idempotent: true, signal });
    }
    if (failure !== undefined) throw failure;
    if (answer !== undefined) yield answer;
  }
}
