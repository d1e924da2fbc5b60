// The plan of every change of a definition, with what each environment gets from it, and the roles that follow.
import {
  counted,
  escapeForTerminal,
  latin1FromBytes,
  OperationError,
} from "../../../base/index.ts";
import type { Pair } from "../../../client/index.ts";
import {
  applicationsPrefix,
  definitionKeyOf,
  parseDefinition,
  whyInvalidName,
} from "../../../settings/index.ts";
import { accessStepText } from "../../access/index.ts";
import type { Cell, DefinitionEffect, ReadAtOptions } from "../../applications/index.ts";
import type { Change } from "../../changes/index.ts";
import { applyDefinition, planDefinition } from "../../definitions/index.ts";
import { keysWrittenSince } from "../../history/index.ts";
import type { Finding } from "../../review/index.ts";
import { describeValue, summarizeValue } from "../../values/index.ts";
import type { Centre } from "../centre.ts";
import { type Outcome, type Plan, planOf } from "../plan.ts";
import { reviewChange } from "../reviewed-change.ts";
import { showAlteration } from "../shown-effects.ts";
import { readShow, type Show } from "../shown-versions.ts";
import { outdatedBy, unwritableOf } from "../transaction.ts";

export interface Subject {
  readonly name: string;
  /** The revision of a plan that was shown. */
  readonly at?: number | undefined;
  /** Long values are not cut in the lines of `altered`. */
  readonly isFull?: boolean | undefined;
}

export interface StoredDefinition extends Subject {
  readonly stored: Pair | undefined;
  readonly options: ReadAtOptions;
}

/** Its `steps` are these three lists together. All lines are safe to print. */
export interface DefinitionPlan extends Plan {
  /** How the definition changes, and which other keys do. */
  readonly summary: readonly string[];
  /** What the machines of each environment get. */
  readonly altered: readonly string[];
  readonly roleSteps: readonly string[];
  /** It deletes a role that somebody holds, which an undo and an update of the roles do not give back. */
  readonly deletesHeldRole: boolean;
  /** It replaces or deletes a key. */
  readonly isDestructive: boolean;
}

export async function readStoredDefinition(
  centre: Centre,
  subject: Subject,
): Promise<StoredDefinition> {
  const invalid = whyInvalidName(subject.name);
  if (invalid !== undefined) throw new OperationError(invalid);
  const { etcd, permissions, signal } = await centre.knowledge();
  const page = await etcd
    .list(definitionKeyOf(subject.name), { revision: subject.at, signal })
    .first();
  const options = { at: subject.at ?? page.revision, permissions, signal };
  return { ...subject, stored: page.pairs[0], options };
}

type Altered = DefinitionEffect["altered"][number];

/** With another format or separator, a stored key gives the same value under another name. */
function renamesAmong(altered: readonly Altered[]): (readonly [from: Altered, to: Altered])[] {
  const keyOnlyIn = (cell: Cell, other: Cell): string[] =>
    cell.state === "set" && other.state !== "set" ? [latin1FromBytes(cell.key)] : [];
  const lost = new Map(
    altered.flatMap((each) => keyOnlyIn(each.before, each.after).map((key) => [key, each])),
  );
  return altered.flatMap((to) =>
    keyOnlyIn(to.after, to.before)
      .filter((key) => lost.has(key))
      .map((key) => [lost.get(key)!, to] as const),
  );
}

function alteredLines(show: Show, { name, altered }: DefinitionEffect, isFull: boolean): string[] {
  const describe = isFull ? describeValue : summarizeValue;
  const textOf = (
    cell: Cell,
    value: Uint8Array | undefined,
    other: Uint8Array | undefined,
  ): string => {
    if (value !== undefined) return describe(value, other);
    return cell.state === "absent" ? "not set" : "not readable";
  };
  const renames = renamesAmong(altered);
  const renamed = new Set(renames.flat());
  const lines = altered
    .filter((setting) => !renamed.has(setting))
    .map((setting) => {
      const { before, after } = showAlteration(show, { ...setting, isSideEffect: true }).values;
      const subject = escapeForTerminal(`${name}: ${setting.name}`);
      return `${subject}  ${textOf(setting.after, after, before)}  (now ${textOf(setting.before, before, after)})`;
    });
  if (renames[0] === undefined) return lines;
  const [from, to] = renames[0];
  const summary = `${name}: another name for ${counted(renames.length, "setting")}, such as ${to.name}  (now ${from.name})`;
  return [...lines, escapeForTerminal(summary)];
}

/** The stored definition does not know a new prefix for secrets, whose values must be hidden all the same. */
function secretPrefixesOf(value: Uint8Array | undefined): string[] {
  const definition = value && parseDefinition(value);
  if (definition === undefined || "problem" in definition) return [];
  return definition.environments.flatMap(({ secrets }) => secrets ?? []);
}

interface Wanted {
  /** Undefined deletes the application. */
  readonly value: Uint8Array | undefined;
  readonly moves?: readonly Change[];
  readonly findings?: readonly Finding[];
}

export async function planDefinitionChange(
  centre: Centre,
  { name, stored, options, isFull = false }: StoredDefinition,
  wanted: Wanted,
): Promise<DefinitionPlan> {
  const knowledge = await centre.knowledge();
  const { etcd, permissions } = knowledge;
  const decided = await planDefinition(knowledge, { name, stored, ...wanted }, options);
  const { changes, summary } = decided;
  const secrets = secretPrefixesOf(wanted.value);
  const show = await readShow(centre, {
    alsoHides: (key) => secrets.some((prefix) => Buffer.from(key).toString().startsWith(prefix)),
  });
  const altered = decided.effects.flatMap((effect) => alteredLines(show, effect, isFull));
  const roleSteps = [...decided.additions, ...decided.removals].map(accessStepText);
  // The review of the definition covers the moves of settings, which the old definition would misjudge.
  const own = changes.filter(({ key }) =>
    Buffer.from(key).toString().startsWith(applicationsPrefix),
  );
  const review = await reviewChange(centre, {
    kind: "final",
    changes: own,
    isDefinitionReviewed: true,
  });
  const plan = await planOf<Outcome>(centre, {
    revision: options.at,
    review,
    steps: [...summary, ...altered, ...roleSteps],
    findings: [...decided.findings, ...(wanted.findings ?? [])],
    refusal:
      outdatedBy(await keysWrittenSince(etcd, changes, options.at)) ??
      unwritableOf(changes, permissions),
    async write() {
      const revision = await applyDefinition(etcd, decided);
      return revision === undefined ? { kind: "unchanged" } : { kind: "written", revision };
    },
  });
  const isDestructive = changes.some(({ current }) => current !== undefined);
  const deletesHeldRole = decided.removals.some(
    (step) => step.kind === "deleteRole" && step.holders.length > 0,
  );
  return { ...plan, summary, altered, roleSteps, deletesHeldRole, isDestructive };
}
