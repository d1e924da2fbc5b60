// What a preview says about applications: who reads the keys, what they will get, and what their schemas say.
import { latin1FromBytes } from "../../../base/index.ts";
import {
  type AlteredSetting,
  type Cell,
  type EnvironmentEffect,
  readEffects,
} from "../../../configuration/applications/index.ts";
import { namedKeysMax } from "../../../configuration/history/index.ts";
import { escapeBytes, escapeText, shortValue } from "../../../values/index.ts";
import type { Writes } from "../actions/plan.ts";
import { fingerprintOf } from "../actions/review.ts";
import type { Context } from "../context.ts";
import { secrecyOfAll, type WriteOnlyRule } from "../../../configuration/secrets/index.ts";
import type { PlanCheck, Reach } from "./check.ts";

/** For all environments of a preview together. The others are counted. */
const alteredSettingsMax = 2000;
const checkedKeysMax = 128;

interface Masking {
  readonly showsSecrets: boolean;
  readonly isWriteOnly: WriteOnlyRule;
  /** Returns the keys from which a changed key gets its value. */
  readonly sourcesOf: (key: Uint8Array) => Uint8Array[];
}

function alteredOf({ name, before, after, isSideEffect }: AlteredSetting, masking: Masking) {
  const stored = [before, after].filter((cell) => cell.state === "set");
  const keys = stored.flatMap(({ key }) => [key, ...masking.sourcesOf(key)]);
  const values = stored.map(({ value }) => value);
  const isSecret = secrecyOfAll(keys, values, masking.isWriteOnly) !== "none";
  const sideOf = (cell: Cell) =>
    cell.state === "set"
      ? {
          state: cell.state,
          key: escapeBytes(cell.key),
          isInherited: cell.isInherited,
          value: isSecret && !masking.showsSecrets ? undefined : shortValue(cell.value),
        }
      : cell;
  const label = stored.at(-1)?.keyName ?? name;
  return {
    name: escapeText(label),
    before: sideOf(before),
    after: sideOf(after),
    isSideEffect,
    isSecret,
  };
}

function environmentOf(effect: EnvironmentEffect, masking: Masking, listedMax: number) {
  const { application, environment, altered, overridden, refusal, refusalBefore, unread } = effect;
  const { environments } = application.definition;
  // The list of keys shows the other changes too, so these must not be the ones that are cut off.
  const sorted = altered.toSorted((a, b) => Number(b.isSideEffect) - Number(a.isSideEffect));
  return {
    application: application.name,
    name: environment.name,
    isLast: environment.name === environments.at(-1)!.name,
    altered: sorted.slice(0, listedMax).map((each) => alteredOf(each, masking)),
    alteredCount: altered.length,
    equalized: effect.equalized.slice(0, checkedKeysMax).map((each) => ({
      name: escapeText(each.keyName),
      environment: each.environment,
    })),
    overridden: overridden
      .slice(0, namedKeysMax)
      .map(({ key, by }) => ({ key: escapeBytes(key), by: escapeBytes(by) })),
    overriddenCount: overridden.length,
    refusal,
    isRefusalNew: refusal !== undefined && refusal !== refusalBefore,
    endsRefusal: refusal === undefined && refusalBefore !== undefined && unread.length === 0,
    unread: unread.map(({ prefix, why }) => ({ prefix: escapeText(prefix), why })),
  };
}

function shownCheckOf({ keys, missing, overrideToken }: PlanCheck) {
  const listOf = (outcome: "failed" | "not-checked") => {
    const all = keys.filter((each) => each.outcome === outcome);
    const items = all.slice(0, checkedKeysMax).map((each) => ({
      key: escapeBytes(each.key),
      application: each.application,
      reason: "reason" in each ? each.reason : "",
    }));
    return { items, count: all.length };
  };
  return {
    failed: listOf("failed"),
    unchecked: listOf("not-checked"),
    passedCount: keys.filter(({ outcome }) => outcome === "passed").length,
    missing: {
      items: missing.slice(0, checkedKeysMax).map(({ keyName, application, environment }) => ({
        name: escapeText(keyName),
        application,
        environment,
      })),
      count: missing.length,
    },
    overrideToken,
  };
}

function remarksOf({ known, changes }: Reach): string[] {
  const remarks: string[] = [];
  const invalid = known.invalid.slice(0, namedKeysMax).map(({ name }) => name);
  if (changes === undefined)
    remarks.push("There are too many keys to work out which environments this changes.");
  if (invalid.length > 0)
    remarks.push(
      `Not checked for applications whose definition cannot be read: ${invalid.join(", ")}.`,
    );
  return remarks;
}

interface EffectOptions {
  readonly writes: Writes;
  readonly check: PlanCheck | undefined;
  readonly showsSecrets: boolean;
}

async function environmentEffectsOf(
  { etcd, signal }: Context,
  { known, changes = [], at }: Reach,
): Promise<EnvironmentEffect[]> {
  if (changes.length === 0) return [];
  return readEffects(etcd, known, changes, { at, permissions: known.permissions, signal });
}

const partsOf = (cell: Cell) => [cell.state, cell.state === "set" ? cell.value : ""];

const fingerprintOfEffects = (effects: readonly EnvironmentEffect[]): string =>
  fingerprintOf(
    effects.flatMap(({ application, environment, altered, equalized, refusal }) => [
      JSON.stringify([application.name, environment.name, equalized, refusal]),
      ...altered.flatMap(({ name, before, after }) => [
        name,
        ...partsOf(before),
        ...partsOf(after),
      ]),
    ]),
  );

/** The effects also depend on keys that the action does not write, such as an override or a definition. */
export async function checkEffects(
  context: Context,
  reach: Reach | undefined,
  reviewed: string | undefined,
): Promise<void> {
  if (reach === undefined || reviewed === undefined) return;
  if (fingerprintOfEffects(await environmentEffectsOf(context, reach)) !== reviewed)
    throw new Error(
      "Nothing was written, because what machines will get changed after the preview. Review the change again.",
    );
}

export async function effectsOf(context: Context, reach: Reach, options: EffectOptions) {
  const { known, changes = [] } = reach;
  const { writes, check, showsSecrets } = options;
  const { isWriteOnly } = known;
  const sourceOf = "changes" in writes ? writes.sourceOf : undefined;
  const changed = new Set(changes.map(({ key }) => latin1FromBytes(key)));
  const sourcesOf = (key: Uint8Array): Uint8Array[] =>
    sourceOf !== undefined && changed.has(latin1FromBytes(key)) ? [sourceOf(key)] : [];
  const effects = await environmentEffectsOf(context, reach);
  const listedMax = Math.ceil(alteredSettingsMax / effects.length);
  return {
    environments: effects.map((each) =>
      environmentOf(each, { showsSecrets, isWriteOnly, sourcesOf }, listedMax),
    ),
    fingerprint: fingerprintOfEffects(effects),
    /** Applications that the user may not see may read the keys too. */
    mayBeMore: !known.isComplete && known.invalid.length === 0,
    check: check && shownCheckOf(check),
    remarks: remarksOf(reach),
  };
}

export type Effects = Awaited<ReturnType<typeof effectsOf>>;
