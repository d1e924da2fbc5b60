// Planted bugs in the autopilot.
import { type Mutant, mutantsOf } from "./mutant.ts";

const addition = (isLearner: boolean, type: string): string =>
  `isLearner: ${isLearner}, clientUrls: [] };
    const context = encodeConfChangeContext({ member, isPromote: false });
    const type = ConfChangeType.${type};`;

export const autopilotMutants: readonly Mutant[] = mutantsOf(
  "autopilot",
  [
    [
      "autopilot-ignores-callers",
      "an empty member asks only its own list before it founds a cluster",
      "survey.ts",
      "[...known, ...this.#callers.keys()]",
      "[...known, ...(self.isEmpty ? [] : this.#callers.keys())]",
    ],
    [
      "autopilot-forgets-callers",
      "an empty member forgets a cluster that has gone silent",
      "survey.ts",
      "self.isEmpty && hasData(this.#answers.get(url))",
      "false",
    ],
    [
      "autopilot-silent-is-empty",
      "an address that does not answer counts as one without data",
      "admission.ts",
      "const all = [...answers];",
      "const all = [...answers].filter(([, { report }]) => report);",
    ],
    [
      "autopilot-keeps-id",
      "a wiped member draws the id that it had before",
      "memory.ts",
      "this.takeId(randomId(this.#options));",
      "this.takeId(BigInt(this.#options.name.charCodeAt(0)));",
    ],
    [
      "autopilot-removes-without-quorum",
      "a voter is removed although the healthy rest is no quorum",
      "reconcile.ts",
      "rest.length - unhealthy.length >= quorumOf(rest.length)",
      "true",
    ],
    [
      "autopilot-adds-voters",
      "a newcomer votes before it has any data",
      "../member/cluster/membership-changes.ts",
      addition(true, "ConfChangeAddLearnerNode"),
      addition(false, "ConfChangeAddNode"),
    ],
    [
      "autopilot-admits-dropped",
      "a name that was taken off the list is admitted again",
      "lists.ts",
      "return dropper && droppedWait(newcomer.name, dropper);",
      "return undefined;",
    ],
    [
      "autopilot-leader-removes-itself",
      "a surplus leader removes itself without handing over",
      "reconcile.ts",
      "removal === undefined || isOther(target)",
      "true",
    ],
    [
      "autopilot-dials-old-addresses",
      "members that have all moved keep dialing their old addresses",
      "steering.ts",
      "this.#redirect(observations);",
      "",
    ],
    [
      "autopilot-shrinks-to-any-list",
      "a list that never named a member counts as a reason to remove it",
      "lists.ts",
      "isUnwanted && this.agreed",
      "this.agreed",
    ],
    [
      "autopilot-forces-twice",
      "a forgotten --force-new-cluster counts at every start",
      "memory.ts",
      "this.#content.isForceSpent === true",
      "false",
    ],
    [
      "autopilot-discards-forked-writes",
      "an old member is emptied although the forced side lacks its writes",
      "standing.ts",
      "!view.holdsNothingAfter(fork)",
      "fork === undefined",
    ],
    [
      "autopilot-stops-at-once",
      "a surplus pod stops while the quorum needs it",
      "autopilot.ts",
      "if (stopTimeoutMs === 0) return done();",
      "if (stopTimeoutMs >= 0) return done();",
    ],
    [
      "autopilot-admits-copies",
      "a copy's Raft requests are accepted",
      "copy-guard.ts",
      "this.#view === undefined || admits(this.#view, sender)",
      "true",
    ],
    [
      "autopilot-believes-copies",
      "the reports of copies are acted on",
      "copies.ts",
      "(report) => !isTrusted(view, report)",
      "() => false",
    ],
    [
      "autopilot-admits-any-caller",
      "an empty machine of a copy's staging cluster is added",
      "outsiders.ts",
      "!overlap(own, namedBy(report))",
      "!report.isEmpty && !overlap(own, namedBy(report))",
    ],
    [
      "autopilot-yields-to-staging",
      "a staging cluster with the same names outnumbers its original",
      "outsiders.ts",
      "!overlap(own, namedBy(report))",
      "report.isEmpty && !overlap(own, namedBy(report))",
    ],
    [
      "autopilot-admits-mixed-lists",
      "an empty machine is added although it lists a copy beside the members",
      "outsiders.ts",
      "others.some(isCopy)",
      "false",
    ],
    [
      "autopilot-forgets-copies",
      "a copy is forgotten when it goes silent",
      "copies.ts",
      "[...copies, ...shared, ...seen.map(claimOf)]",
      "seen.map(claimOf)",
    ],
    [
      "autopilot-ignores-runs",
      "a copy that advertises its original's address passes for the original",
      "copies.ts",
      "return runId === sender.runId;",
      "return isMember(view, member, sender);",
    ],
    [
      "autopilot-ignores-declared-move",
      "a remembered copy stays one although a move is declared",
      "copies.ts",
      "overlap(report?.movedFrom ?? [], member.peerUrls)",
      "false",
    ],
    [
      "autopilot-shrinks-with-move",
      "a list that comes with a new address removes running members",
      "memory.ts",
      "hasNewAddress ? [...names, ...memberNames] : names",
      "names",
    ],
  ],
  "src/server/autopilot/",
);
