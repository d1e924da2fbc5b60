// The loop of `Election.run`: campaign, work while leading, and campaign again after a loss.
import { errorText } from "../../base/index.ts";
import { Retries } from "../retries.ts";
import { type CallError, connectionFailureOf, isClosed } from "../wire/index.ts";
import { type Claim, isStillHeld } from "./claim.ts";
import type { QueueDeps } from "./contender.ts";

export interface LeaderTask<Held extends Claim, Result> {
  readonly campaign: () => Promise<Held>;
  readonly work: (signal: AbortSignal, leadership: Held) => Promise<Result> | Result;
  /** The caller's signal. */
  readonly stop: AbortSignal | undefined;
}

type Outcome<Result> =
  | { readonly kind: "returned"; readonly result: Result }
  | { readonly kind: "aborted" }
  | { readonly kind: "failed"; readonly error: unknown };

export async function lead<Held extends Claim, Result>(
  { session, name }: QueueDeps,
  { campaign, work, stop }: LeaderTask<Held, Result>,
): Promise<Result | undefined> {
  const { wire } = session;
  const isStopped = (): boolean => stop?.aborted === true || wire.closed.aborted;
  let hasWarned = false;
  const retries = new Retries(wire, (error) => {
    if (hasWarned || !wire.isOutage(error)) return;
    hasWarned = true;
    warn(
      name,
      `cannot reach the cluster, and keeps trying: ${connectionFailureOf(error) ?? error.message}`,
    );
  });
  // Until the first term, anything but an outage is likely to be the caller's mistake.
  const isMistake = (error: CallError): boolean =>
    !retries.hasStarted && (!wire.isOutage(error) || wire.tlsError !== undefined);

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
    retries.hasStarted = true;
    hasWarned = false;
    using term = session.abortScope([stop, leadership.lost]);
    if (term.signal.aborted) continue;
    const outcome = await outcomeOf(() => work(term.signal, leadership), term.signal);
    // The work can notice a loss before the watch does, as when a guarded write fails.
    const isFinal = isStopped() || (await isStillHeld(leadership));
    if (isFinal && outcome.kind === "failed") throw outcome.error;
    if (isFinal) return outcome.kind === "returned" ? outcome.result : undefined;
    if (outcome.kind === "failed")
      warn(name, `lost the leadership, and its work failed: ${errorText(outcome.error)}`);
  }
  return undefined;
}

async function outcomeOf<Result>(
  work: () => Promise<Result> | Result,
  signal: AbortSignal,
): Promise<Outcome<Result>> {
  try {
    return { kind: "returned", result: await work() };
  } catch (error) {
    return isAbortOf(signal, error) ? { kind: "aborted" } : { kind: "failed", error };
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
