// The loop of `Election.run`: campaign, work while leading, and campaign again after a loss.
import { errorText } from "../../base/index.ts";
import { errors } from "../../core/errors/index.ts";
import { Retries } from "../retries.ts";
import { type CallError, connectionFailureOf, isClosed } from "../wire/index.ts";
import { type Claim, wasKept } from "./claim.ts";
import type { QueueDeps } from "./contender.ts";

export interface LeaderTask<Held extends Claim, Result> {
  readonly campaign: () => Promise<Held>;
  readonly work: (signal: AbortSignal, leadership: Held) => Promise<Result> | Result;
  /** The caller's signal. */
  readonly stop: AbortSignal | undefined;
}

type Outcome<Result> =
  | { readonly kind: "returned"; readonly result: Result }
  | { readonly kind: "failed"; readonly error: unknown };

const isFull = ({ message }: CallError): boolean => message === errors.noSpace().message;

export async function lead<Held extends Claim, Result>(
  { session, name }: QueueDeps,
  { campaign, work, stop }: LeaderTask<Held, Result>,
): Promise<Result | undefined> {
  const { wire } = session;
  const isStopped = (): boolean => stop?.aborted === true || wire.closed.aborted;
  let hasWarned = false;
  let hasLed = false;
  const retries: Retries = new Retries(wire, (error) => {
    if (!isFull(error) && !wire.isOutage(error)) return;
    if (isFull(error)) retries.suppressWarning();
    if (hasWarned) return;
    hasWarned = true;
    const problem = isFull(error) ? "cannot campaign" : "cannot reach the cluster";
    warn(name, `${problem}, and keeps trying: ${connectionFailureOf(error) ?? error.message}`);
  });
  // Only `isMistake` decides what is not retried.
  retries.hasStarted = true;
  // Until the first term, anything but an outage or a full database is likely to be the caller's mistake.
  const isMistake = (error: CallError): boolean =>
    !hasLed && !isFull(error) && (!wire.isOutage(error) || wire.tlsError !== undefined);

  while (!isStopped()) {
    let won: Held;
    try {
      won = await retries.run(campaign, { signal: stop, isHandled: isMistake });
    } catch (error) {
      if (stop?.aborted === true || isClosed(error)) return undefined;
      throw error;
    }
    // This resigns only after the work has ended, so that an orderly handover has no overlap.
    await using leadership = won;
    hasLed = true;
    hasWarned = false;
    using term = session.abortScope([stop, leadership.lost]);
    if (term.signal.aborted) continue;
    const outcome = await outcomeOf(() => work(term.signal, leadership));
    const wasStopped = isStopped();
    // The work can notice a loss before the watch does, as when a guarded write fails.
    const isFinal = wasStopped || (await wasKept(leadership));
    if (outcome.kind === "returned") {
      if (isFinal) return outcome.result;
      continue;
    }
    if (isFinal && !wasStopped) throw outcome.error;
    // Each library has its own error for an abort, so an unknown one must not fail a shutdown.
    if (isAbortOf(term.signal, outcome.error)) continue;
    const event = wasStopped ? "was stopped" : "lost the leadership";
    warn(name, `${event}, and its work failed: ${errorText(outcome.error)}`);
  }
  return undefined;
}

async function outcomeOf<Result>(work: () => Promise<Result> | Result): Promise<Outcome<Result>> {
  try {
    return { kind: "returned", result: await work() };
  } catch (error) {
    return { kind: "failed", error };
  }
}

/**
 * True if the error only reports the signal's abort. `fetch` throws the reason itself. Node's other
 * functions and this client make it the cause, and many libraries just use the name `AbortError`.
 */
function isAbortOf(signal: AbortSignal, error: unknown): boolean {
  if (!signal.aborted) return false;
  const { name, cause } = (error ?? {}) as Partial<Error>;
  const isReason = error === signal.reason || cause === signal.reason;
  return isReason || name === "AbortError" || isClosed(error);
}

function warn(name: string, text: string): void {
  process.emitWarning(`the candidate for ${JSON.stringify(name)} ${text}`, {
    code: "QUORATE_ELECTION",
  });
}
