// Makes an environment's own settings, or a shared prefix, equal to files, in one transaction.
import { roleNameOf } from "../../access/index.ts";
import type { Superseded } from "../../requests/index.ts";
import {
  type ChangeReview,
  type Files,
  mayWriteRecord,
  missingGrantText,
  type Proposal,
} from "../../review/index.ts";
import type { Note } from "../../transfer/index.ts";
import { checkLimits, commit } from "../../writes/index.ts";
import type { Centre } from "../centre.ts";
import type { Knowledge } from "../knowledge.ts";
import type { Outcome, Plan, Refusal } from "../plan.ts";
import { type Choices, reviewChange } from "../reviewed-change.ts";
import { planTransaction, unwritableOf } from "../transaction.ts";
import { withOrigins } from "./conflicts.ts";
import { earlierSecretFindings } from "./earlier-secrets.ts";
import { type GivenFile, settingsOfFiles, sourceOf } from "./given-files.ts";
import { appliedOf, supersede } from "./superseded.ts";
import type { ApplyTarget } from "./target.ts";

interface Applying extends Choices {
  readonly target: ApplyTarget;
  /** A later one overrides an earlier one. Without any, only the schema is published. */
  readonly files: readonly GivenFile[];
  /** The paths that identify this run among the open requests. */
  readonly paths: readonly string[];
  readonly profiles: readonly string[];
  readonly prunes: boolean;
  /** Every value is stored as a secret. A schema is only checked against, because it is released with the settings. */
  readonly areSecrets?: boolean;
  /** Only the differences are wanted, however many there are. */
  readonly isCheck: boolean;
}

export type ApplyOutcome = Outcome & { readonly superseded: readonly Superseded[] };

export interface ApplyPlan extends Plan<ApplyOutcome> {
  /** What combining the files has found. */
  readonly notes: readonly Note[];
  /** How far the stored settings are from the files. A secret that cannot be compared, or an empty file, may differ too. */
  readonly drift: { readonly count: number; readonly mayDiffer: boolean };
  /** The open requests that a run would supersede. */
  readonly superseded: () => Promise<readonly Superseded[]>;
}

function driftOf({ changes, findings }: Plan): ApplyPlan["drift"] {
  const count = changes.length + findings.filter(({ kind }) => kind === "surplus").length;
  const isInDoubt = findings.some(({ kind }) => kind === "secret-conflict" || kind === "emptying");
  return { count, mayDiffer: count > 0 || isInDoubt };
}

/** A made role may read the definition of every application that reads its keys. */
function hasMadeRole({ permissions }: Knowledge, target: ApplyTarget): boolean {
  const { application, environment, prefix } = target;
  const ofEnvironment = (["viewer", "developer", "releaser"] as const).flatMap((kind) =>
    environment ? [{ kind, application: application.name, environment: environment.name }] : [],
  );
  const roles = permissions.kind === "limited" ? (permissions.roles ?? []) : [];
  return [...ofEnvironment, { kind: "shared", prefix } as const].some((role) =>
    roles.includes(roleNameOf(role)),
  );
}

/** Without the record, the next run would find this one's values as conflicts. */
function refusalOfRecord(
  { permissions }: Knowledge,
  { changes, recording }: ChangeReview,
  { target, isRequest = false }: Applying,
): Refusal | undefined {
  const isRecorded = recording?.write !== undefined || recording?.writeAfter !== undefined;
  if (isRequest || !isRecorded || changes.length === 0 || mayWriteRecord(permissions, target))
    return undefined;
  const reason = missingGrantText("readwrite", target);
  return unwritableOf(changes, permissions) ?? { kind: "unwritable", reason };
}

export async function apply(centre: Centre, asked: Applying): Promise<ApplyPlan> {
  const { target, prunes, isCheck, areSecrets = false } = asked;
  const knowledge = await centre.knowledge();
  const { keys, notes } = settingsOfFiles(asked.files, target, asked.profiles);
  const files: Files = {
    ...target,
    keys,
    sources: asked.files.map(sourceOf),
    prunes,
    areSecrets,
    isCheck,
    knowsAllReaders: hasMadeRole(knowledge, target),
  };
  const proposal: Proposal =
    asked.files.length === 0
      ? { kind: "final", changes: target.schemaChanges }
      : { kind: "files", files, changes: target.schemaChanges };
  const found = await reviewChange(centre, proposal, {
    ...asked,
    ...(areSecrets && { answers: () => "secret" as const }),
    targets: [Buffer.from(target.prefix)],
    isOneTransaction: !isCheck,
  });
  const review = {
    ...found,
    changes: found.changes.filter((each) => !areSecrets || !target.schemaChanges.includes(each)),
    findings: [
      ...(await earlierSecretFindings(knowledge, target, found)),
      ...(await withOrigins(knowledge, target, found.findings)),
    ],
  };
  const { changes, recording } = review;
  const applied = await appliedOf(centre, { ...asked, files, review });
  const mayRecord = asked.isRequest === true || mayWriteRecord(knowledge.permissions, target);
  const write = mayRecord ? recording?.write : undefined;
  const refusal = refusalOfRecord(knowledge, review, asked);
  const parts = { revision: 0, review, applied, recording: write, refusal };
  const plan = await planTransaction(centre, parts, asked);
  // Only the server knows how large a single value may be, and a dry run must fail where the run would.
  if (!isCheck && changes.length === 1) await checkLimits(centre.etcd, { changes });
  return {
    ...plan,
    notes,
    drift: driftOf(plan),
    superseded: () => supersede(centre, applied, { changes, isDryRun: true }),
    async run(confirmation) {
      const outcome = await plan.run(confirmation);
      // A new request has withdrawn them in its own transaction.
      if ("superseded" in outcome) return outcome;
      const last = outcome.kind === "written" ? recording?.writeAfter?.(outcome.revision) : write;
      if (last !== undefined) await commit(centre.etcd, { writes: [], records: [last] });
      const superseded = await supersede(centre, applied, { changes, isDryRun: false });
      return { ...outcome, superseded };
    },
  };
}
