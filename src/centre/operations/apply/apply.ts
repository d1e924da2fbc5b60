// Makes an environment's own settings, or a shared prefix, equal to files, in one transaction.
import { roleNameOf } from "../../access/index.ts";
import { unwritable } from "../../permissions/index.ts";
import type { Superseded } from "../../requests/index.ts";
import type { Files, Proposal } from "../../review/index.ts";
import type { Note } from "../../transfer/index.ts";
import { checkLimits, commit } from "../../writes/index.ts";
import type { Centre } from "../centre.ts";
import type { Knowledge } from "../knowledge.ts";
import type { Outcome, Plan } from "../plan.ts";
import { type Choices, reviewChange } from "../reviewed-change.ts";
import { planTransaction } from "../transaction.ts";
import { type GivenFile, settingsOfFiles } from "./given-files.ts";
import { withoutIdleMarks } from "./idle-marks.ts";
import { Names } from "./names.ts";
import { readRecord, type StoredRecord } from "./record.ts";
import { mayWriteRecord } from "./recording.ts";
import { reviewRun } from "./review-run.ts";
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
  /** Only the differences are wanted, however many there are. */
  readonly isCheck: boolean;
}

export type ApplyOutcome = Outcome & { readonly superseded: readonly Superseded[] };

export interface ApplyPlan extends Plan<ApplyOutcome> {
  /** What combining the files has found. */
  readonly notes: readonly Note[];
  /** How far the stored settings are from the files. A secret that cannot be compared may differ too. */
  readonly drift: { readonly count: number; readonly mayDiffer: boolean };
  /** The open requests that a run would supersede. */
  readonly superseded: () => Promise<readonly Superseded[]>;
}

function driftOf({ changes, findings }: Plan): ApplyPlan["drift"] {
  const count = changes.length + findings.filter(({ kind }) => kind === "surplus").length;
  return { count, mayDiffer: count > 0 || findings.some(({ kind }) => kind === "secret-conflict") };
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

/** Whoever writes the settings without the record would find their own last run as a conflict. */
async function readUsableRecord(
  knowledge: Knowledge,
  names: Names,
  { isRequest = false }: Choices,
): Promise<StoredRecord | undefined> {
  const { place } = names;
  const mayWrite =
    unwritable([{ key: Buffer.from(place.prefix) }], knowledge.permissions).length === 0;
  if (!isRequest && mayWrite && !mayWriteRecord(knowledge, place)) return undefined;
  return readRecord(knowledge, names);
}

export async function apply(centre: Centre, asked: Applying): Promise<ApplyPlan> {
  const { target, files, prunes, isCheck } = asked;
  const knowledge = await centre.knowledge();
  const { keys, notes } = settingsOfFiles(files, target, asked.profiles);
  const names = new Names(target);
  const record = await readUsableRecord(knowledge, names, asked);
  const reviewed: Files = {
    ...target,
    keys,
    prunes,
    knowsAllReaders: hasMadeRole(knowledge, target),
  };
  const proposal: Proposal =
    files.length === 0
      ? { kind: "final", changes: target.schemaChanges }
      : { kind: "files", files: reviewed, changes: target.schemaChanges };
  const targets = [Buffer.from(target.prefix)];
  const found = await reviewChange(centre, proposal, {
    ...asked,
    targets,
    isOneTransaction: !isCheck,
  });
  const changes = withoutIdleMarks(found.changes);
  const review = { ...found, changes };
  const {
    findings,
    update,
    needsRecord = false,
    recording,
  } = await reviewRun(knowledge, review, {
    ...asked,
    keys,
    names,
    record,
  });
  const applied = await appliedOf(centre, {
    ...asked,
    ...target,
    names,
    keys,
    changes,
    record,
    update,
    needsRecord,
  });
  const parts = { revision: 0, review, findings, applied, recording };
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
      if (outcome.kind === "unchanged" && recording !== undefined)
        await commit(centre.etcd, { writes: [], records: [recording] });
      const superseded = await supersede(centre, applied, { changes, isDryRun: false });
      return { ...outcome, superseded };
    },
  };
}
