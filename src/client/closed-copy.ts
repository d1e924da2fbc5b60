// Tells a program that a local copy, such as a view, is closed and no longer follows the cluster.
import { Code } from "../core/errors/index.ts";
import { abortedError, CallError, isClosed } from "./wire/index.ts";

/** Explains why `what`, such as "the view", has ended. `signal` is the one that its user gave. */
export function closedReason(what: string, signal?: AbortSignal): CallError {
  if (signal?.aborted !== true) return new CallError(Code.Canceled, `${what} was closed`);
  const error = abortedError(signal);
  if (isClosed(error)) return error;
  const why = error.code === Code.DeadlineExceeded ? "timed out" : "was aborted";
  const message = `${what} was closed because its signal ${why}`;
  return new CallError(Code.Canceled, message, { cause: signal.reason });
}

/** Returns a function to call at each read of a closed copy. Only its first call warns. */
export function staleReadWarning(text: string): () => void {
  let hasWarned = false;
  return () => {
    if (hasWarned) return;
    hasWarned = true;
    process.emitWarning(text, { code: "QUORATE_STALE_READ" });
  };
}
