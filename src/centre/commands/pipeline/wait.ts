// The flag --wait, which waits until the machines have what was written.
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { pause } from "../../../terminal/connection/index.ts";
import { Refusal } from "../../command-support/index.ts";
import {
  type Centre,
  type Verdict,
  verdictLines,
  waitFor,
  type WaitQuestion,
  type WaitResult,
} from "../../operations/index.ts";

/** With one of the flags in `writeNothing`, there is nothing to wait for. */
export function checkWaitFlags({ flags }: Call, writeNothing: readonly string[] = []): void {
  const other = writeNothing.find((name) => flags.bool(name));
  if (flags.bool("wait") && other !== undefined)
    throw new ExitError(128, `--wait and --${other} cannot be used together`);
  const stray = ["machines", "timeout"].find((name) => flags.isChanged(name));
  if (stray !== undefined && !flags.bool("wait"))
    throw new ExitError(128, `--${stray} needs --wait`);
  if (flags.isChanged("machines") && flags.integer("machines") < 1)
    throw new ExitError(128, "--machines must be at least 1");
  if (flags.durationMs("timeout") <= 0)
    throw new ExitError(128, "--timeout must be greater than 0");
}

export const waitOptionsOf = ({ flags }: Call) => ({
  machines: flags.isChanged("machines") ? flags.integer("machines") : undefined,
  timeoutMs: flags.durationMs("timeout"),
  pause,
});

export const printProgress =
  (call: Call) =>
  ({ headline, endedText }: Verdict): void =>
    call.err(`${`${headline} ${endedText}`.trim()}\n`);

/** Returns undefined without --wait. */
export async function waitForDelivery(
  call: Call & { readonly centre: Centre },
  question: WaitQuestion,
): Promise<WaitResult | undefined> {
  const { flags } = call;
  if (!flags.bool("wait")) return undefined;
  return waitFor(call.centre, question, {
    ...waitOptionsOf(call),
    onProgress: printProgress(call),
  });
}

/** @throws Refusal if the machines do not have the change, and ExitError if that is unknown. */
export function checkDelivery(call: Call, result: WaitResult | undefined): void {
  if (result === undefined) return;
  const { outcome, verdict, failure } = result;
  // After a success, only a machine that skips or overrides something needs a line.
  const shown = outcome === "delivered" ? verdict && { ...verdict, ended: [] } : verdict;
  for (const line of shown === undefined ? [] : verdictLines(shown).slice(1)) call.err(`${line}\n`);
  if (failure === undefined) return;
  const message = `the settings are stored, but their delivery is not confirmed, because ${failure.cause}`;
  if (verdict === undefined || outcome === "unknown")
    throw new ExitError(2, message, failure.advice);
  throw new Refusal(message, failure.advice);
}
