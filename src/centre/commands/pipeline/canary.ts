// quorate request canary.
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { pause } from "../../../terminal/connection/index.ts";
import { Refusal } from "../../command-support/index.ts";
import { isJson, jsonLine } from "../../../terminal/printing/index.ts";
import {
  checkNotSuperseded,
  type CanaryChoice,
  type CanaryOffer,
  type Centre,
  judgeCanary,
  type Judgement,
  type NamedRequest,
  startCanary,
  stopCanaries,
  verdictLines,
} from "../../operations/index.ts";
import { choicesOf, printFindings } from "../keys/review.ts";
import {
  checkRefusal,
  earlierDecision,
  namedRequest,
  release,
  requestCommand,
} from "./stored-request.ts";
import { printProgress } from "./wait.ts";

const replanMs = 1000;

function choiceOf({ flags }: Call, offers: readonly CanaryOffer[]): CanaryChoice {
  if (flags.isChanged("group")) return { group: flags.string("group") };
  if (flags.isChanged("machine")) return { machines: flags.strings("machine") };
  const names = offers.flatMap(({ machines, groups }) => [
    ...machines.map((name) => `--machine ${name}`),
    ...groups.map((name) => `--group ${name}`),
  ]);
  throw new ExitError(
    128,
    "pick the canary's machines with --machine or --group",
    names.length > 0
      ? `choose among ${names.slice(0, 50).join(", ")}`
      : "no running machine can take this canary",
  );
}

function checkFlags({ flags }: Call): void {
  if (["machine", "group", "stop"].filter((name) => flags.isChanged(name)).length > 1)
    throw new ExitError(128, "use only one of --machine, --group and --stop");
  if (flags.durationMs("hold") < 0 || flags.durationMs("timeout") <= 0)
    throw new ExitError(128, "--hold must not be negative, and --timeout must be greater than 0");
}

function print(call: Call, outcome: string, runs: Judgement["runs"] = []): void {
  const canaries = runs.map(({ label, verdict }) => ({ label, ...verdict }));
  if (isJson(call)) call.out(jsonLine({ request: call.arguments[0], outcome, canaries }));
}

function warnOfSkip(call: Call, cause: string): void {
  print(call, "skipped");
  call.err(
    `warning: the canary is skipped, because ${cause}. The request's decision will say so\n`,
  );
}

/** Plans again until it is known whether the machines can take the canary. */
async function planWhenKnown(call: Call, centre: Centre, named: NamedRequest) {
  const asked = {
    ...choicesOf(call),
    ...named,
    choice: (offers: readonly CanaryOffer[]) => choiceOf(call, offers),
    endsOther: call.flags.bool("replace"),
    willBeJudged: true,
  };
  let plan = await startCanary(centre, asked);
  if (plan?.doubt !== undefined) call.err(`waiting, because ${plan.doubt.cause}\n`);
  const sinceMs = centre.clock.nowMs();
  while (plan?.doubt !== undefined) {
    await pause(replanMs);
    const elapsedMs = centre.clock.nowMs() - sinceMs;
    const isOver = elapsedMs > call.flags.durationMs("timeout");
    const wait = { last: plan.doubt, elapsedMs, isOver };
    plan = await startCanary(centre.renewed(), { ...asked, wait });
    if (isOver && plan?.doubt !== undefined)
      throw new Refusal(
        `the canary cannot begin, because ${plan.doubt.cause}`,
        "repeat the job, or raise --timeout",
      );
  }
  return plan;
}

/** Returns the revision of the start, or undefined if there is no canary to follow. */
async function start(call: Call, centre: Centre): Promise<number | undefined> {
  let plan = await planWhenKnown(call, centre, namedRequest(call));
  if (plan === undefined) {
    print(call, "skipped");
    call.err("no canary is needed, because the request changes nothing that a machine reads\n");
    return undefined;
  }
  if (plan.occupant !== undefined) checkRefusal(plan, "to end that one, add --replace");
  const replan = async (named: NamedRequest) =>
    (plan = (await planWhenKnown(call, centre.renewed(), named))!);
  const startedAt = await release(call, { plan, verb: "started", replan });
  if (plan.whySkipped === undefined) return startedAt;
  warnOfSkip(call, plan.whySkipped);
  return undefined;
}

/** After an approval, by a person or by an earlier run, the job must get to its later steps. */
async function acceptsApproval(call: Call, centre: Centre): Promise<boolean> {
  const isApproved = (await earlierDecision(call, centre, "applied")) !== undefined;
  if (isApproved) print(call, "approved");
  return isApproved;
}

const failures = {
  failed: "the canary has failed",
  ended:
    "the canary has ended early, because somebody stopped it, or changed its request or one of its keys",
  timeout: "the machines have not held the canary in time",
};

async function judge(call: Call, centre: Centre, startedAt: number): Promise<number> {
  using trap = call.trapSignals?.();
  const { outcome, runs, whySkipped, wasStopped, findings } = await judgeCanary(centre, {
    id: namedRequest(call).id,
    startedAt,
    holdMs: call.flags.durationMs("hold"),
    timeoutMs: call.flags.durationMs("timeout"),
    interruption: trap?.signal,
    pause,
    onProgress: printProgress(call),
  }).catch((error: unknown) => {
    // What keeps the command from watching the canary also keeps it from stopping it.
    call.err("the canary may still be running. To end it, run this command with --stop\n");
    throw error;
  });
  if (outcome === "ended" && (await acceptsApproval(call, centre))) return 0;
  if (outcome === "skipped") {
    printFindings(call, findings);
    warnOfSkip(call, whySkipped!);
    return 0;
  }
  const signalCode = trap?.exitCode();
  print(call, signalCode === undefined ? outcome : "interrupted", runs);
  if (outcome === "passed") {
    printFindings(call, findings);
    call.err("the canary has passed. It keeps running until the request is decided\n");
    return 0;
  }
  for (const line of runs.flatMap(({ verdict }) => verdictLines(verdict).slice(1)))
    call.err(`${line}\n`);
  printFindings(call, findings);
  if (wasStopped)
    call.err("the canary was stopped, so its machines go back to the stored settings\n");
  if (signalCode !== undefined) return signalCode;
  if (outcome !== "ended") throw new Refusal(failures[outcome]);
  await checkNotSuperseded(centre, namedRequest(call).id);
  throw new Refusal(failures.ended, "if a later commit has been released, do not repeat this job");
}

async function stop(call: Call, centre: Centre): Promise<void> {
  const plan = await stopCanaries(centre, namedRequest(call).id);
  checkRefusal(plan);
  printFindings(call, plan.findings);
  const { kind } = await plan.run();
  print(call, "stopped");
  call.err(kind === "written" ? "stopped\n" : "no canary of this request was found\n");
}

async function runCanary(call: Call, centre: Centre): Promise<number | void> {
  if (call.flags.bool("stop")) return stop(call, centre);
  if (await acceptsApproval(call, centre)) return 0;
  const startedAt = await start(call, centre);
  if (startedAt !== undefined) return judge(call, centre, startedAt);
}

export function canary(call: Call): Promise<number | void> {
  checkFlags(call);
  return requestCommand(runCanary)(call);
}
