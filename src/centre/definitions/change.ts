// A change of a definition is a change of production, because machines follow it. This plans one, with the
// grants that it needs, and carries it out.
import { isDeepStrictEqual } from "node:util";
import { OperationError } from "../../base/index.ts";
import type { Etcd, Pair } from "../../client/index.ts";
import {
  applicationsPrefix,
  type Definition,
  definitionKeyOf,
  type Environment,
  parseDefinition,
} from "../../settings/index.ts";
import { type AccessStep, runAccessStep } from "../access/index.ts";
import type { Application, ReadAtOptions } from "../applications/index.ts";
import { type Change, currentOf, deletionOf } from "../changes/index.ts";
import { isSecretListKey } from "../ranges/index.ts";
import {
  type DefinitionReview,
  listWritesOf,
  type ReviewContext,
  reviewDefinition,
} from "../review/index.ts";
import { textOf } from "../values/index.ts";
import { commit, type RecordWrite, writeOf } from "../writes/index.ts";
import { summaryOf } from "./summary.ts";

export interface WantedDefinition {
  readonly name: string;
  /** The definition's key at the revision of the plan. */
  readonly stored: Pair | undefined;
  /** Undefined deletes the application, with its schemas but without any setting. */
  readonly value: Uint8Array | undefined;
  /** Moves of settings, which go into the same transaction and must alter nothing that a machine gets. */
  readonly moves?: readonly Change[];
}

export interface DefinitionPlan extends Pick<DefinitionReview, "effects" | "findings"> {
  readonly changes: readonly Change[];
  /** The lists of the secrets that move. */
  readonly records: readonly RecordWrite[];
  /** Says how the definition changes, and which other keys do. */
  readonly summary: readonly string[];
  /** Made before the transaction, so that machines may read a new prefix when they learn of it. */
  readonly additions: readonly AccessStep[];
  /** Made after it, when no machine needs the old prefix. */
  readonly removals: readonly AccessStep[];
}

function validOf(bytes: Uint8Array | undefined): Definition | undefined {
  const parsed = bytes && parseDefinition(bytes);
  return parsed === undefined || "problem" in parsed ? undefined : parsed;
}

export const storedEnvironmentsOf = (stored: Uint8Array | undefined): readonly Environment[] =>
  validOf(stored)?.environments ?? [];

/** A definition that somebody has indented stays so, or its difference would show every line. */
function indentedLike(stored: Pair | undefined, value: Uint8Array): Uint8Array {
  if (stored?.text.trim().includes("\n") !== true) return value;
  return Buffer.from(JSON.stringify(JSON.parse(textOf(value)!), undefined, 2));
}

/** Returns no change if the value means the same as the stored one. */
export function definitionChanges(
  name: string,
  stored: Pair | undefined,
  value: Uint8Array,
): Change[] {
  if (isDeepStrictEqual(validOf(stored?.bytes), validOf(value))) return [];
  const wanted = { value: indentedLike(stored, value), lease: 0n };
  return [{ key: Buffer.from(definitionKeyOf(name)), current: currentOf(stored), wanted }];
}

async function ownChanges(
  etcd: Etcd,
  { name, stored, value }: WantedDefinition,
  { at, signal }: ReadAtOptions,
): Promise<Change[]> {
  if (value !== undefined) return definitionChanges(name, stored, value);
  const prefix = `${applicationsPrefix}${name}/`;
  const pairs = await etcd.list({ prefix }, { revision: at, signal }).all();
  // The secrets stay, and so do their lists.
  return pairs.filter(({ keyBytes }) => !isSecretListKey(keyBytes)).map(deletionOf);
}

function listWritesAfter(
  context: ReviewContext,
  defined: Pick<Application, "name" | "definition">,
  moves: readonly Change[],
): RecordWrite[] {
  const { known } = context;
  const applications = known.applications
    .filter(({ name }) => name === defined.name)
    .map((each) => ({ ...each, ...defined }));
  return listWritesOf({ ...context, known: { ...known, applications } }, moves);
}

/** @throws OperationError if the wanted definition is invalid. */
export async function planDefinition(
  context: ReviewContext,
  wanted: WantedDefinition,
  options: ReadAtOptions,
): Promise<DefinitionPlan> {
  const { name, moves = [] } = wanted;
  const parsed = wanted.value && parseDefinition(wanted.value);
  if (parsed !== undefined && "problem" in parsed)
    throw new OperationError(`the definition is invalid: ${parsed.problem}`);
  const versions = { before: validOf(wanted.stored?.bytes), after: parsed, changes: moves };
  const { effects, findings, roles } = await reviewDefinition(context, { name, versions }, options);
  const changes = [...(await ownChanges(context.etcd, wanted, options)), ...moves];
  return {
    changes,
    records:
      parsed === undefined ? [] : listWritesAfter(context, { name, definition: parsed }, moves),
    summary: summaryOf(versions.before, parsed, parsed === undefined ? changes : moves),
    effects,
    findings,
    additions: roles.flatMap(({ additions }) => additions),
    removals: roles.flatMap(({ removals }) => removals),
  };
}

/** Returns the revision, unless only roles change. If it fails part of the way, planning again gives the rest. */
export async function applyDefinition(
  etcd: Etcd,
  { changes, records, additions, removals }: DefinitionPlan,
): Promise<number | undefined> {
  for (const step of additions) await runAccessStep(etcd, step);
  const revision =
    changes.length === 0
      ? undefined
      : await commit(etcd, { writes: changes.map(writeOf), records });
  for (const step of removals) await runAccessStep(etcd, step);
  return revision;
}
