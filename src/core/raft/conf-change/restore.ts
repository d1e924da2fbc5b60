// Rebuilds a stored configuration by replaying changes, so only reachable states can be restored
// (confchange/restore.go).
import type { Id64 } from "../../../base/index.ts";
import { ConfChangeType, type ConfChangeSingle, type ConfState } from "../messages.ts";
import { ProgressTracker } from "../tracker/tracker.ts";
import { type ChangeOutcome, Changer } from "./changer.ts";

/**
 * Builds the configuration that `state` describes, with fresh progress for each node. `limits` are
 * those of the tracker that will use it.
 */
export function restoreConfiguration(
  limits: ProgressTracker["limits"],
  lastIndex: number,
  state: ConfState,
): ChangeOutcome {
  const tracker = new ProgressTracker(limits);
  const changer = new Changer(tracker, lastIndex);
  const take = (outcome: ChangeOutcome): string | undefined => {
    if (outcome.refusal === undefined) tracker.switchTo(outcome.config, outcome.progress);
    return outcome.refusal;
  };
  // To restore the joint configuration (1 2 3)&&(2 3 4), first add the old voters (2 3 4) one by
  // one.
  const wasJoint = state.votersOutgoing.length > 0;
  const target = targetChanges(state);
  const first = wasJoint ? addVoters(state.votersOutgoing) : target;
  for (const change of first) {
    const refusal = take(changer.simple([change]));
    if (refusal !== undefined) return { refusal };
  }
  // Then enter the joint change to (1 2 3), which makes the old voters the outgoing half.
  if (wasJoint) {
    const removals = change(ConfChangeType.ConfChangeRemoveNode, state.votersOutgoing);
    const refusal = take(changer.enterJoint([...removals, ...target], state.autoLeave));
    if (refusal !== undefined) return { refusal };
  }
  return { config: tracker.config, progress: new Map(tracker.progress) };
}

const targetChanges = (state: ConfState): ConfChangeSingle[] => [
  ...addVoters(state.voters),
  ...change(ConfChangeType.ConfChangeAddLearnerNode, state.learners),
  ...change(ConfChangeType.ConfChangeAddLearnerNode, state.learnersNext),
];

const addVoters = (ids: readonly Id64[]): ConfChangeSingle[] =>
  change(ConfChangeType.ConfChangeAddNode, ids);

const change = (type: ConfChangeType, ids: readonly Id64[]): ConfChangeSingle[] =>
  ids.map((nodeId) => ({ type, nodeId }));
