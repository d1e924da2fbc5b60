// Waiting with AbortSignals.
import { abortedError } from "./call-error.ts";
import type { Cancel, ClientHost } from "./host.ts";

interface Subscribers {
  readonly callbacks: Set<() => void>;
  readonly listener: () => void;
}

/** Node warns of a leak at a signal's eleventh listener, so all our callbacks share one. */
const subscribers = new WeakMap<AbortSignal, Subscribers>();

const nothing = (): void => {};

/** Calls `fn` when the signal aborts. It is not called for a signal that has aborted already. */
export function onAbort(signal: AbortSignal | undefined, fn: () => void): Cancel {
  if (signal === undefined || signal.aborted) return nothing;
  const { callbacks, listener } = subscribers.get(signal) ?? subscribe(signal);
  const callback = (): void => fn();
  callbacks.add(callback);
  return () => {
    if (!callbacks.delete(callback) || callbacks.size > 0) return;
    signal.removeEventListener("abort", listener);
    subscribers.delete(signal);
  };
}

function subscribe(signal: AbortSignal): Subscribers {
  const callbacks = new Set<() => void>();
  const listener = (): void => {
    for (const callback of callbacks) callback();
  };
  signal.addEventListener("abort", listener, { once: true });
  subscribers.set(signal, { callbacks, listener });
  return { callbacks, listener };
}

export interface AbortScope extends Disposable {
  readonly signal: AbortSignal;
  abort(reason?: unknown): void;
}

/** Returns a signal that aborts with the first of `signals`, at the timeout, or on disposal. */
export function abortScope(
  host: Pick<ClientHost, "after">,
  signals: readonly (AbortSignal | undefined)[],
  timeoutMs = Infinity,
): AbortScope {
  const controller = new AbortController();
  const cancels = signals.map((signal) => onAbort(signal, () => abort(signal?.reason)));
  const abort = (reason?: unknown): void => {
    for (const cancel of cancels) cancel();
    controller.abort(reason ?? disposed);
  };
  if (timeoutMs !== Infinity) cancels.push(host.after(timeoutMs, () => abort(timeoutError())));
  const aborted = signals.find((signal) => signal?.aborted);
  if (aborted !== undefined) abort(aborted.reason);
  return { signal: controller.signal, abort, [Symbol.dispose]: () => abort() };
}

/** Shared, because an error's stack costs more than the rest of a scope. */
const disposed = new Error("the operation has ended");

export const timeoutError = (): Error =>
  new DOMException("The operation was aborted due to timeout", "TimeoutError");

/** Resolves after `ms`, or at once when the signal aborts. */
export function sleep(
  host: Pick<ClientHost, "after">,
  ms: number,
  signal?: AbortSignal,
): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted === true) return resolve();
    const done = (): void => {
      cancelTimer();
      unsubscribe();
      resolve();
    };
    const cancelTimer = host.after(ms, done);
    const unsubscribe = onAbort(signal, done);
  });
}

/** Settles like `work`, but rejects as soon as the signal aborts. The work itself is not stopped. */
export function abortable<Result>(
  work: Promise<Result> | Result,
  signal: AbortSignal,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    if (signal.aborted) reject(abortedError(signal));
    const unsubscribe = onAbort(signal, () => reject(abortedError(signal)));
    void Promise.resolve(work).then(resolve, reject).finally(unsubscribe);
  });
}
