// The result of every operation that writes. Making a plan changes nothing.
//
// Nobody keeps a plan while a person reads it. A caller that has waited makes it again, with `at` set to the
// shown plan's revision, and passes that plan's fingerprints to `run`. So the findings are checked again, and
// exactly what was shown is written.
import { latin1FromBytes } from "../../base/index.ts";
import type { Change } from "../changes/index.ts";
import type { DeliveredChange } from "../delivery/index.ts";
import type { Superseded } from "../requests/index.ts";
import {
  blockersOf,
  type ChangeReview,
  type Finding,
  isOverridable,
  isWarning,
} from "../review/index.ts";
import { RefusedWrite } from "../writes/index.ts";
import type { Centre } from "./centre.ts";
import type { KeyAt } from "./earlier-values.ts";
import { fingerprintOf } from "./fingerprint.ts";
import { showChanges, type ShownChange, showPlainMarks, type SourceOf } from "./shown-change.ts";
import { partsOfEffects, showEffect, type ShownEffect } from "./shown-effects.ts";
import { readShow, type Show } from "./shown-versions.ts";
import { readTypeWarnings, type TypeWarning } from "./type-warnings.ts";

/** Why a plan cannot run, apart from its findings. No override passes it. `reason` follows the word "because". */
export type Refusal =
  /** The user's roles do not allow the writes. Anybody may still check them with a dry run. */
  | { readonly kind: "unwritable"; readonly reason: string }
  /** They do not allow a request, a decision or a canary. */
  | { readonly kind: "forbidden"; readonly reason: string }
  /** Somebody has changed these keys since the plan's revision. */
  | { readonly kind: "outdated"; readonly reason: string; readonly keys: readonly Uint8Array[] }
  | { readonly kind: "impossible"; readonly reason: string };

export type Outcome =
  | { readonly kind: "unchanged" }
  | { readonly kind: "written"; readonly revision: number }
  /** `revision` is the request's own, which an approval names. */
  | {
      readonly kind: "requested" | "already-requested";
      readonly id: Uint8Array;
      readonly revision: number;
      readonly superseded: readonly Superseded[];
    };

interface Fingerprints {
  /** The revision alone does not identify the writes, because permissions and leases have no history. */
  readonly writes: string;
  /** The effects and findings also depend on keys that the plan does not write, such as a schema. */
  readonly review: string;
}

export interface Confirmation {
  /** The user wants to write although a check has failed. It is recorded with the change. */
  readonly overrides?: boolean | undefined;
  /** The fingerprints of the plan that the user has seen, if that is not this one. */
  readonly shown?: { readonly [Part in keyof Fingerprints]?: string | undefined } | undefined;
}

export interface Plan<Result = Outcome> {
  /** The revision that was taken as the present. */
  readonly revision: number;
  /** One for each setting. */
  readonly changes: readonly ShownChange[];
  /** The type marks of those keys that are outside every application. */
  readonly plainMarks: readonly ShownChange[];
  /** What else it does, such as changing roles. */
  readonly steps: readonly string[];
  readonly effects: readonly ShownEffect[];
  /** Those that block come first. */
  readonly findings: readonly Finding[];
  readonly refusal: Refusal | undefined;
  /** How many of the changed settings fit a schema. */
  readonly passedCount: number;
  /** A finding about a possible secret can be answered by storing it as a secret. */
  readonly mayMove: boolean;
  readonly fingerprints: () => Fingerprints;
  /** An override covers the values, schemas and findings that the user saw. Undefined if none is needed. */
  readonly overrideToken: () => string | undefined;
  /** The keys with their marks, for a command to copy. Undefined if a value is hidden. */
  readonly writes: () => readonly Change[] | undefined;
  readonly typeWarnings: () => Promise<readonly TypeWarning[]>;
  /** What a wait for the machines asks about, after the plan was written in this revision. */
  readonly deliveredAt: (revision: number) => DeliveredChange;
  /** @throws RefusedWrite if the plan is refused, a finding blocks it, or it is not the one that was shown. */
  readonly run: (confirmation?: Confirmation) => Promise<Result>;
}

/** What an operation has decided. */
export interface Decided<Result> {
  readonly revision: number;
  /** The changes, and what the review says about them. Undefined if no key changes that a user would list. */
  readonly review?: ChangeReview | undefined;
  readonly sourceOf?: SourceOf | undefined;
  /** Set if the new values come from the history: the oldest revision from which one may be. */
  readonly takenAt?: number | undefined;
  readonly steps?: readonly string[];
  /** Identifies what it writes besides the changes and the steps. */
  readonly unlisted?: readonly Uint8Array[];
  /** The operation's own, in addition to those of the review. */
  readonly findings?: readonly Finding[];
  readonly refusal?: Refusal | undefined;
  /** `overrides` is true only if a check has failed. */
  readonly write: (confirmed: { readonly overrides: boolean }) => Promise<Result>;
}

const partsOfChanges = (changes: readonly Change[]): (Uint8Array | string)[] =>
  changes.flatMap(({ key, current, wanted }) => [
    key,
    `${current?.modRevision} ${wanted?.lease}`,
    wanted?.value ?? "",
  ]);

const identityOf = ({ identity, text }: Finding): string => identity ?? text;

function overrideTokenOf(
  review: ChangeReview | undefined,
  findings: readonly Finding[],
): string | undefined {
  const failed = findings.filter(isOverridable);
  if (failed.length === 0) return undefined;
  return fingerprintOf([
    ...(review?.check.schemas ?? []).map(({ key, schema }) =>
      JSON.stringify([key, "modRevision" in schema && schema.modRevision]),
    ),
    ...failed.map(identityOf),
    ...(review?.changes ?? []).flatMap(({ key, wanted }) => [key, wanted?.value ?? ""]),
  ]);
}

/** @throws RefusedWrite if the plan writes something else than the one with this fingerprint. */
export function checkShownWrites(plan: Plan<unknown>, shown: string | undefined): void {
  if (shown !== undefined && shown !== plan.fingerprints().writes)
    throw new RefusedWrite(
      "your permissions or a lease changed after the preview, or the history was compacted. Review the change again",
    );
}

function checkRunnable(plan: Plan<unknown>, { shown, overrides = false }: Confirmation): void {
  const { refusal } = plan;
  if (refusal?.kind === "outdated") throw new RefusedWrite(refusal.reason);
  checkShownWrites(plan, shown?.writes);
  if (refusal !== undefined) throw new RefusedWrite(refusal.reason);
  const [blocker] = blockersOf(plan.findings, { overrides });
  if (blocker !== undefined) throw new BlockedWrite(blocker);
  if (shown?.review !== undefined && shown.review !== plan.fingerprints().review)
    throw new RefusedWrite(
      "what machines will get changed after the preview, or the review has a new finding. Review the change again",
    );
}

export class BlockedWrite extends RefusedWrite {
  readonly finding: Finding;

  constructor(finding: Finding) {
    super(finding.text);
    this.finding = finding;
  }
}

function earlierOf({ review, sourceOf, takenAt }: Decided<unknown>): KeyAt[] {
  return (review?.changes ?? []).flatMap(({ key, current, wanted }): KeyAt[] => {
    const source = { key: sourceOf?.(key) ?? key, revision: takenAt };
    // The review has found the secrets of the changed keys as they are now.
    if (takenAt === undefined) return sourceOf === undefined ? [] : [source];
    return [{ key, revision: current?.modRevision }, ...(wanted ? [source] : [])];
  });
}

/** A changed key is also hidden wherever its source is. */
async function readShowOf(centre: Centre, decided: Decided<unknown>): Promise<Show> {
  const { review, sourceOf } = decided;
  const keys = review?.changes.map(({ key }) => key) ?? [];
  const show = await readShow(centre, {
    earlier: earlierOf(decided),
    alsoHides: review?.isWriteOnly,
  });
  if (sourceOf === undefined) return show;
  const changed = new Set(keys.map(latin1FromBytes));
  const withSource = (key: Uint8Array): Uint8Array[] =>
    changed.has(latin1FromBytes(key)) ? [key, sourceOf(key)] : [key];
  return (versions) => show({ ...versions, keys: versions.keys.flatMap(withSource) });
}

export async function planOf<Result>(
  centre: Centre,
  decided: Decided<Result>,
): Promise<Plan<Result>> {
  const { revision, review, steps = [], refusal } = decided;
  const { known } = await centre.knowledge();
  const show = await readShowOf(centre, decided);
  const changes = review?.changes ?? [];
  const effects = review?.effects ?? [];
  const findings = [...(decided.findings ?? []), ...(review?.findings ?? [])].sort(
    (a, b) => Number(b.blocks) - Number(a.blocks),
  );
  const remarkable = findings.filter((each) => each.blocks || isWarning(each));
  const plan: Plan<Result> = {
    revision,
    changes: showChanges(show, changes),
    plainMarks: showPlainMarks(show, changes, known.applications),
    steps,
    effects: effects.map((each) => showEffect(show, each)),
    findings,
    refusal,
    passedCount: review?.check.keys.filter(({ outcome }) => outcome === "passed").length ?? 0,
    mayMove: review?.mayMove ?? false,
    fingerprints: () => ({
      writes: fingerprintOf([...partsOfChanges(changes), ...steps, ...(decided.unlisted ?? [])]),
      review: fingerprintOf([...partsOfEffects(effects), ...remarkable.map(identityOf)]),
    }),
    overrideToken: () => overrideTokenOf(review, findings),
    writes: () =>
      plan.changes.every(({ values }) => values.hidden === "none") ? changes : undefined,
    typeWarnings: () => readTypeWarnings(centre, show, changes),
    deliveredAt: (written) => ({
      revision: written,
      changes: changes.map(({ key, wanted }) => ({ key, value: wanted?.value })),
    }),
    async run(confirmation = {}) {
      checkRunnable(plan, confirmation);
      return decided.write({ overrides: findings.some(isOverridable) });
    },
  };
  return plan;
}
