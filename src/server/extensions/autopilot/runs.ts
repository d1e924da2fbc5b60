// Distinguishes a member from a copy that advertises the same address.
//
// Such a copy cannot find out by itself, because its own name may resolve to its own machine. So
// each member tells the run that polls it what it has reached at that run's recorded address.
//
// It uses only polls that it sent after it had first heard of the run. The run was therefore alive
// before the poll, and is still alive when it reads the result. If another run responded in between,
// both were alive together, which is impossible for two starts on one disk. A quick restart is never
// mistaken for that: the old run's last response was requested before the new run existed.
import type { Id64 } from "../../../base/index.ts";
import {
  answerOf,
  answersAt,
  type CopyView,
  declaresMove,
  isOfCluster,
  isStopping,
  isVacant,
  recordOf,
  type Sender,
} from "./copies.ts";
import { type AutopilotOptions, timeouts } from "./options.ts";
import type { Reached } from "./report.ts";
import { overlap } from "./survey.ts";

/** The most runs that are remembered. The one that has been silent for longest is forgotten first. */
const runsMax = 64;

interface Run {
  readonly sender: Sender;
  readonly firstHeardMs: number;
  readonly lastHeardMs: number;
  /** When another run was found at the recorded address. This run has then exited, or is a copy. */
  refusedMs?: number | undefined;
}

/** Returns undefined unless the run advertises the recorded address of its member. */
function reachedFor(view: CopyView, run: Run): Reached | undefined {
  const { sender, firstHeardMs } = run;
  const member = recordOf(view.membership, sender.id);
  if (member === undefined || !overlap(member.peerUrls, sender.peerUrls)) return undefined;
  const answers = answersAt(view, member.peerUrls);
  if (answers.some((answer) => answer?.report?.runId === sender.runId)) return "same-run";
  if (run.refusedMs !== undefined) return "other-run";
  const original = answerOf(view, member);
  if (original !== undefined && original.askedMs > firstHeardMs && !isStopping(original.report!))
    return "other-run";
  const hasLeft = answers.every((answer) => isVacant(view, member, answer, firstHeardMs));
  return hasLeft ? "nobody" : "unknown";
}

/** The runs that have sent requests to this member. */
export class Runs {
  readonly #options: Pick<AutopilotOptions, "clock" | "electionMs">;
  /** In the order of their last requests. */
  readonly #runs = new Map<Id64, Run>();

  constructor(options: Pick<AutopilotOptions, "clock" | "electionMs">) {
    this.#options = options;
  }

  /** Records a request, and returns what this member has reached at its sender's recorded address. */
  note(view: CopyView, sender: Sender): Reached | undefined {
    const { id, runId } = sender;
    if (runId === undefined || recordOf(view.membership, id) === undefined) return undefined;
    const nowMs = this.#options.clock.nowMs();
    const run: Run = { firstHeardMs: nowMs, ...this.#runs.get(runId), sender, lastHeardMs: nowMs };
    this.#runs.delete(runId);
    this.#runs.set(runId, run);
    if (this.#runs.size > runsMax) this.#runs.delete(this.#runs.keys().next().value!);
    const reached = reachedFor(view, run);
    run.refusedMs = reached === "other-run" ? (run.refusedMs ?? nowMs) : undefined;
    return reached;
  }

  /**
   * The copies that still send requests. A run that does not say that it is a copy
   * must have kept calling after its refusal, unlike an exited run whose last request arrived late.
   */
  runningCopies(view: CopyView): Sender[] {
    const { clock, electionMs } = this.#options;
    const goneMs = timeouts.gone * electionMs;
    const copies = [...this.#runs.values()].filter((run) => {
      if (clock.nowMs() - run.lastHeardMs > goneMs) return false;
      const reached = reachedFor(view, run);
      if (reached === undefined || reached === "same-run") return false;
      return run.sender.isCopy === true || run.lastHeardMs - (run.refusedMs ?? Infinity) > goneMs;
    });
    return copies.map(({ sender }) => sender);
  }
}

/** What the other members have reached at this process's recorded address. Those that are down say nothing. */
function reachedByPeers(view: CopyView): Reached[] {
  const { self, membership } = view;
  const peers = membership.members.filter(({ id }) => id !== membership.id);
  const answers = peers.flatMap(({ peerUrls }) => answersAt(view, peerUrls));
  return answers.flatMap((answer) => {
    if (answer === undefined) return "unknown";
    const { report, askedMs, sinceMs } = answer;
    if (report === undefined) return askedMs > sinceMs ? [] : "unknown";
    // A peer's outdated name may lead back to this process, which cannot vouch for itself.
    if (report.name === self.name || !isOfCluster(view, report)) return [];
    return report.reached ?? [];
  });
}

/**
 * Classifies this process by what the other members have reached, or returns undefined to leave that
 * to `ownPlace`. A refusal lasts until all that respond reach this run, or an operator declares a move.
 */
export function placeByPeers(
  view: CopyView,
  { wasRefused }: { wasRefused: boolean },
): "copy" | "recorded" | undefined {
  const { self, membership } = view;
  const member = recordOf(membership, membership.id);
  if (member === undefined || isStopping(self)) return undefined;
  const reached = reachedByPeers(view);
  if (reached.includes("other-run")) return "copy";
  if (!wasRefused) return undefined;
  if (reached.length > 0 && reached.every((one) => one === "same-run")) return "recorded";
  return declaresMove(self, member) && !reached.includes("unknown") ? undefined : "copy";
}
