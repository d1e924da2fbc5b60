// Runs a recovery: looks, shows its plan, asks, records the plan, and takes the steps.
//
// Each case has one step that must not be repeated: the force, or putting the restored data in place, or
// moving the data aside. Until that step is done, a new run looks at the cluster again, because a lost member
// may have returned meanwhile. After it, a new run only takes the steps that are left.
import { errorText } from "../../base/index.ts";
import { OperationError } from "../connection/index.ts";
import {
  askPeers,
  isRunning,
  type Peer,
  type Peers,
  peerText,
  readIfExists,
  refuse,
  run,
  type Step,
  writeDurably,
} from "../machine/index.ts";
import { type LocalMember, readLocalMember } from "./local-member.ts";
import { clearStaging, dataText } from "./member-data.ts";
import { hasAddedFlags, removeFlags } from "./one-start.ts";

const planFile = "/etc/etcd/recovery.json";

export interface Plan<Details> {
  /** The command line without --yes and its like. It tells a repetition from another recovery. */
  readonly command: string;
  readonly begun: string;
  /** The name under which data is kept, such as aside.20260301T143000Z. */
  readonly aside: string;
  readonly details: Details;
  /** The names of the steps that are done. */
  done: string[];
  isFinished: boolean;
}

interface NamedStep extends Step {
  readonly name: string;
}

export interface Situation<Details> extends Peers {
  readonly member: LocalMember;
  /** The plan that the same command has left unfinished, or has finished. */
  readonly interrupted: Plan<Details> | undefined;
  readonly finished: Plan<Details> | undefined;
  readonly isAgain: boolean;
  /** Tells the operator what was found. */
  readonly found: (line: string) => void;
}

export interface Proposal<Details> {
  readonly details: Details;
  readonly lost: readonly string[];
  /** The steps of the interrupted plan that still count. */
  readonly done?: readonly string[];
}

export interface Case<Details> {
  readonly command: string;
  /** How far the step that must not be repeated has come, though the plan has not recorded it. */
  readonly commitState?: (
    details: Details,
    member: LocalMember,
    peers: Peers,
  ) => "begun" | "done" | undefined;
  /** Whether a later loss has taken away what that step did. */
  readonly isUndone?: (details: Details, member: LocalMember) => boolean;
  /** Returns a sentence if there is nothing to do. @throws when the recovery would be wrong. */
  readonly propose: (situation: Situation<Details>) => Promise<Proposal<Details> | string>;
  /** The step that must not be repeated has the name "commit", and the last one "start". */
  readonly steps: (member: LocalMember, plan: Plan<Details>) => NamedStep[];
  /** What the operator does on the other machines. */
  readonly next: (member: LocalMember, plan: Plan<Details>, peers: Peers) => string[];
}

export interface Dialog {
  readonly say: (line: string) => void;
  /** Throws unless the operator agrees. Undefined in a dry run. */
  readonly confirm: (() => Promise<void>) | undefined;
  /** Plans anew, whatever an earlier run has done. */
  readonly isAgain: boolean;
}

export const systemctl = (name: string, text: string, ...words: string[]): NamedStep => ({
  name,
  text,
  run: () => run("systemctl", ...words, "etcd"),
});

const save = (plan: Plan<unknown>): void =>
  writeDurably(planFile, `${JSON.stringify(plan, undefined, 2)}\n`, 0o600);

function readPlan(): Plan<unknown> | undefined {
  try {
    return JSON.parse(readIfExists(planFile) ?? "null") ?? undefined;
  } catch (error) {
    return refuse(`${planFile} is damaged; move it away to plan anew: ${errorText(error)}`);
  }
}

const caseOf = (command: string): string => command.split(" --")[0]!;

/** The same case with other flags must not silently drop a plan that is half done. */
function refuseWhileUnfinished(last: ReturnType<typeof readPlan>, command: string): void {
  if (last?.isFinished !== false || caseOf(last.command) !== caseOf(command)) return;
  refuse(
    `this is unfinished since ${last.begun}: ${last.command}`,
    "Run that again, or add --again to drop it",
  );
}

/** systemd finishes the start of an interrupted run, so that plan may still be open at the next loss. */
function lastPlan<Details>(
  member: LocalMember,
  recovery: Case<Details>,
): Plan<unknown> | undefined {
  const last = readPlan();
  if (last === undefined || caseOf(last.command) !== caseOf(recovery.command)) return last;
  const isUndone =
    last.done.includes("commit") && recovery.isUndone?.(last.details as Details, member);
  return isUndone ? undefined : last;
}

export async function recover<Details>(
  given: LocalMember,
  recovery: Case<Details>,
  dialog: Dialog,
): Promise<void> {
  const { say, confirm, isAgain } = dialog;
  let member = given;
  const last = lastPlan(member, recovery);
  const isSame = last?.command === recovery.command && !isAgain;
  if (!isSame && !isAgain) refuseWhileUnfinished(last, recovery.command);
  const peers = await askPeers(member.config);
  const found = (line: string): void => say(`  ${line}`);
  say("Found:");
  for (const peer of [peers.self, ...peers.others]) found(peerText(peer));
  if (["stopped", "silent"].includes(peers.self.kind)) found(await dataText(member));
  if (last?.isFinished === false)
    found(
      `an unfinished plan of ${last.begun}, which ${isSame ? "goes on" : "is dropped"}: ${last.command}`,
    );

  let own = isSame ? (last as Plan<Details>) : undefined;
  const state = own?.done.includes("commit")
    ? "done"
    : own && recovery.commitState?.(own.details, member, peers);
  if (own?.isFinished === false && state !== undefined) {
    const names = recovery.steps(member, own).map(({ name }) => name);
    const past = names.slice(0, names.indexOf("commit") + Number(state === "done"));
    own.done = [...new Set([...own.done, ...past])];
    // A member that runs needs no start, and its cluster may have met the next loss since.
    const isStarted =
      names.every((name) => name === "start" || own!.done.includes(name)) &&
      peers.self.kind === "running";
    if (!isStarted) return await carryOut(member, recovery, own, { dialog, peers, lost: [] });
    own = { ...own, isFinished: true };
    if (confirm !== undefined) save(own);
  }
  // The member must not be forced by a reboot, if this run refuses to force it.
  if (confirm !== undefined && hasAddedFlags(member)) {
    removeFlags(member);
    member = (await readLocalMember())!;
  }
  const [interrupted, finished] = own?.isFinished ? [undefined, own] : [own, undefined];
  const proposal = await recovery.propose({
    ...peers,
    member,
    interrupted,
    finished,
    isAgain,
    found,
  });
  if (typeof proposal === "string") {
    const others = peers.others.filter((one) => !hasJoined(one, peers.self));
    const next =
      finished && others.length > 0 ? recovery.next(member, finished, { ...peers, others }) : [];
    for (const line of [proposal, ...next]) say(line);
    return;
  }
  const plan = {
    ...(proposal.done ? interrupted! : newPlan(recovery.command)),
    details: proposal.details,
    done: [...(proposal.done ?? [])],
  };
  await carryOut(member, recovery, plan, { dialog, peers, lost: proposal.lost });
}

const hasJoined = (other: Peer, self: Peer): boolean =>
  isRunning(other) &&
  isRunning(self) &&
  other.hasLeader &&
  other.clusterId === self.clusterId &&
  self.members.some(({ name }) => name === other.name);

function newPlan(command: string): Omit<Plan<unknown>, "details" | "done"> {
  const begun = new Date().toISOString().replace(/\.\d+/, "");
  return { command, begun, aside: `aside.${begun.replaceAll(/[-:]/g, "")}`, isFinished: false };
}

async function carryOut<Details>(
  member: LocalMember,
  recovery: Case<Details>,
  plan: Plan<Details>,
  {
    dialog: { say, confirm },
    peers,
    lost,
  }: { dialog: Dialog; peers: Peers; lost: readonly string[] },
): Promise<void> {
  const steps = recovery.steps(member, plan).filter(({ name }) => !plan.done.includes(name));
  say("Plan:");
  for (const { text } of steps) say(`  ${text}`);
  if (lost.length > 0) say("What is lost:");
  for (const line of lost) say(`  ${line}`);
  if (confirm === undefined) return say("This was a dry run, and has changed nothing.");
  await confirm();
  save(plan);
  for (const [at, step] of steps.entries()) {
    say(`[${at + 1}/${steps.length}] ${step.text}`);
    try {
      if (plan.done.length === 0) clearStaging(member);
      await step.run();
    } catch (error) {
      const cause = error instanceof OperationError ? error.message : errorText(error);
      refuse(
        ...cause.split("\n"),
        "The later steps were not taken. Run the command again to go on, or add --again to plan anew",
      );
    }
    plan.done.push(step.name);
    plan.isFinished = at === steps.length - 1;
    save(plan);
  }
  for (const line of recovery.next(member, plan, peers)) say(line);
}
