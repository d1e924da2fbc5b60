// The one decision about a change of settings. It is synchronous and reads nothing but its arguments.
//
// Unless a finding blocks the decision, these are always true, and `checkInvariants` asserts them:
//
//   - No value of a listed name is put among the settings of its environment.
//   - A request has no key in a prefix for secrets.
//
// A restore is never blocked, and no finding contains a value.
import { assert, latin1FromBytes } from "../../base/index.ts";
import {
  type Check,
  checkChanges,
  effectsOf,
  type EnvironmentEffect,
  isOfSecrets,
  readersOf,
  type RunTasks,
  type WriteOnlyRule,
} from "../applications/index.ts";
import type { Change } from "../changes/index.ts";
import { foldMarkChanges } from "../type-marks/index.ts";
import type { RecordWrite } from "../writes/index.ts";
import { decideRun, type Recording } from "./applied/decide-run.ts";
import {
  effectFindings,
  namedKeysOf,
  type NamedRule,
  schemaFindings,
  storedMisfits,
  unknownReaderFindings,
} from "./checks.ts";
import { complete } from "./complete.ts";
import { writtenDefinitions } from "./definition.ts";
import { blockersOf, type Finding, type FindingKind, type ReviewDraft } from "./finding.ts";
import type { ChangedKey, Intent } from "./intent.ts";
import { choiceFor } from "./overwrites.ts";
import { replacedSecretFindings } from "./replaced-secrets.ts";
import { missingSchemaFindings } from "./required-schema.ts";
import { separatedKeys } from "./restored-secrets.ts";
import { runningMachineFindings } from "./running-machines.ts";
import { damagedListFindings, listWritesOf } from "./secret-lists.ts";
import { type PlacedDraft, requestedSecrets } from "./secret-placement.ts";
import { keepsValue, putOf, revealsNothing } from "./secret-verdict.ts";
import { slipFindings } from "./slips.ts";
import type { Snapshot } from "./snapshot.ts";

export interface Decision {
  /** What is to be written, with the marks of types. */
  readonly changes: readonly Change[];
  /** The lists of secrets, which are written in the same transaction. */
  readonly records: readonly RecordWrite[];
  /** For files: what the record of `apply` has, and what changes in it. */
  readonly recording?: Recording | undefined;
  /** Those that block come first. */
  readonly findings: readonly Finding[];
  readonly effects: readonly EnvironmentEffect[];
  readonly check: Check;
  /** A secret of this change can move to its prefix. */
  readonly mayMove: boolean;
  /** The rule for hiding values. It includes those that the findings call secrets. */
  readonly isWriteOnly: WriteOnlyRule;
  /** For a request: the changed keys that differ on purpose, and that the user has named. */
  readonly named: readonly string[];
  /** For a restore: the keys that would stay, although a secret and a setting changed together. */
  readonly separated: readonly ChangedKey[];
}

/**
 * With the schema's type, a value may turn out to be stored already. Only a promotion must explain that, because
 * its comparison still has the difference. A refused secret is not stored.
 */
function aboutChanges({ changes, findings }: ReviewDraft, { proposal }: Intent): Finding[] {
  const refusals = findings.filter(({ kind }) => kind === "secret-conflict");
  const changed = new Set(changes.map(({ key }) => latin1FromBytes(key)));
  const refused = new Set(refusals.map(({ key }) => latin1FromBytes(key!)));
  return findings.filter(({ kind, key }) => {
    if (kind === "stored-as-secret") return !refused.has(latin1FromBytes(key!));
    if (kind === "retyped" && proposal.kind === "promotion") return true;
    return (kind !== "retyped" && kind !== "newer-target") || changed.has(latin1FromBytes(key!));
  });
}

/** An edit consists of named keys, and a promotion leaves out what differs on purpose unless it is named. */
const namedRuleOf =
  ({ proposal: { kind }, overwrites }: Intent): NamedRule =>
  (place, keyName) =>
    kind === "edit" ||
    kind === "promotion" ||
    choiceFor(overwrites, place, keyName) === "overwrite";

const secretKinds: ReadonlySet<FindingKind> = new Set([
  "stored-as-secret",
  "looks-secret",
  "misplaced-secret",
  "secret-conflict",
]);

/** A key that moves to the secrets is deleted under its old name, and a refused one is still previewed. */
function hidingRuleOf({ secrets }: Snapshot, findings: readonly Finding[]): WriteOnlyRule {
  const hidden = new Set(
    findings.flatMap(({ kind, key }) =>
      key && secretKinds.has(kind) ? [latin1FromBytes(key)] : [],
    ),
  );
  return (key, value) => secrets.hides(key, value) || hidden.has(latin1FromBytes(key));
}

function checkInvariants(
  { known, secrets }: Snapshot,
  intent: Intent,
  { changes, unlisted }: PlacedDraft,
): void {
  for (const change of foldMarkChanges(changes)) {
    const { key } = change;
    assert(
      !intent.isRequest || !readersOf(known.applications, key).some(isOfSecrets),
      "a request has no secret",
    );
    const put = putOf(change, known);
    if (put === undefined || keepsValue(put) || revealsNothing(put.change.wanted)) continue;
    const isListed = put.readers.some((reader) => secrets.isListed(reader, key));
    // A restore may also take the prefix for secrets away.
    const losesList =
      unlisted.length > 0 ||
      (intent.proposal.kind === "restore" && writtenDefinitions(changes).length > 0);
    assert(!isListed || losesList, "no listed secret is put among the settings");
  }
}

/**
 * `run` limits the time for the schemas' checks.
 *
 * @throws OperationError if the intent cannot be carried out, whatever the user answers.
 */
export function decide(snapshot: Snapshot, intent: Intent, run: RunTasks): Decision {
  const { known } = snapshot;
  const { proposal, isRequest } = intent;
  const draft = complete(snapshot, intent);
  const { changes } = draft;
  const check = checkChanges(snapshot, changes, run);
  const effects = effectsOf(snapshot, changes);
  const isNamed = namedRuleOf(intent);
  const found = [...draft.findings, ...replacedSecretFindings(snapshot, intent, draft, effects)];
  const applied =
    proposal.kind === "files"
      ? decideRun(snapshot, intent, proposal.files, { changes, findings: found })
      : undefined;
  const findings = [
    ...(intent.requiresSchema
      ? missingSchemaFindings(snapshot, { changes, check }, intent.targets)
      : []),
    ...aboutChanges({ changes, findings: applied?.findings ?? found }, intent),
    ...slipFindings(snapshot, intent, effects),
    ...(isRequest ? requestedSecrets(changes, known) : []),
    ...damagedListFindings(snapshot),
    ...schemaFindings(check),
    ...effects.flatMap((effect) => effectFindings(effect, isNamed)),
    ...runningMachineFindings(snapshot.machines, { changes, effects }),
    ...storedMisfits(snapshot, changes, run),
    ...unknownReaderFindings(known, changes),
  ]
    .map((each) => (proposal.kind === "restore" ? { ...each, blocks: false } : each))
    .sort((a, b) => Number(b.blocks) - Number(a.blocks));
  if (blockersOf(findings, { overrides: true }).length === 0)
    checkInvariants(snapshot, intent, draft);
  return {
    changes,
    records: isRequest ? [] : listWritesOf(snapshot, changes, draft.unlisted),
    recording: applied?.recording,
    findings,
    effects,
    check,
    mayMove: proposal.kind !== "final" && proposal.kind !== "requested" && !isRequest,
    isWriteOnly: hidingRuleOf(snapshot, findings),
    named: isRequest ? namedKeysOf(known, changes, isNamed) : [],
    separated: proposal.kind === "restore" ? separatedKeys(snapshot, proposal, changes) : [],
  };
}
