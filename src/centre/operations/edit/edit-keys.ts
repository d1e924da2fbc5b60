// Saves edited keys in one transaction. Nothing is overwritten that the user has not seen.
import { latin1FromBytes, OperationError } from "../../../base/index.ts";
import { readAs, typeNames, type ValueType } from "../../../settings/index.ts";
import {
  isOfSecrets,
  keyNameIn,
  PrefixReader,
  type Reader,
  readersOf,
} from "../../applications/index.ts";
import { type Change, currentOf, isSameState, type StoredKeyState } from "../../changes/index.ts";
import { changesMax, withPairs } from "../../ranges/index.ts";
import type { ChangeReview, Unseen } from "../../review/index.ts";
import { secrecyAmong } from "../../secrets/index.ts";
import { escapeBytes, keyCount, textOf } from "../../values/index.ts";
import type { Centre } from "../centre.ts";
import type { Plan, Refusal } from "../plan.ts";
import { answersOf, type Choices, reviewChange } from "../reviewed-change.ts";
import { readShow } from "../shown-versions.ts";
import { outdatedBy, planTransaction } from "../transaction.ts";
import { type Conflict, conflictOf, staleOf } from "./conflict.ts";
import { planExpiring } from "./expiring.ts";
import type { KeyEdit, ReadEdit } from "./key-edit.ts";
import { hasConflictMarkers } from "./merge.ts";
import { readTyping, type TypeChoice, type TypedEdit } from "./types.ts";
import { hiddenSpaceWarnings, type ValueWarning, valueWarningsOf } from "./warnings.ts";

/** It has no `at`, because each edit names the version that it replaces. */
interface Editing extends Omit<Choices, "at"> {
  readonly edits: readonly KeyEdit[];
  /** A key is also written if it has the value already, so that its watchers get an event. */
  readonly putsEqualValues?: boolean;
  /** The keys get a new lease with this time to live. */
  readonly ttlSeconds?: number | undefined;
  readonly unseen?: Unseen;
  /** The reader with which the caller has found the keys. Everything else is read at its revision. */
  readonly reader?: PrefixReader;
}

export interface EditPlan extends Plan {
  /** The first edit that somebody else has overtaken. The plan is refused until there is none. */
  readonly conflict: Conflict | undefined;
  readonly typeChoices: readonly TypeChoice[];
  readonly warnings: readonly ValueWarning[];
}

async function readEdits(
  { etcd, signal }: Centre,
  { edits, reader }: Editing,
): Promise<{ revision: number; read: ReadEdit[] }> {
  if (edits[0] === undefined) return { revision: 0, read: [] };
  const revision =
    reader?.at ?? (await etcd.list(edits[0].key, { keysOnly: true, signal }).first()).revision;
  const keys = [...edits, ...edits.flatMap(({ origin }) => origin ?? [])];
  const stored = new Map<object, StoredKeyState | undefined>();
  for await (const [item, pair] of withPairs(etcd, keys, { revision, signal }))
    stored.set(item, currentOf(pair));
  const read = edits.map((edit) => ({
    edit,
    current: stored.get(edit),
    currentOrigin: edit.origin && stored.get(edit.origin),
  }));
  return { revision, read };
}

/** The review keeps `origin` when it moves the value to another key. */
function changeOf({ edit: { key, value, lease, modRevision }, current }: ReadEdit): Change {
  // The lease of a key that is gone has probably ended.
  const isGone = current === undefined && Boolean(modRevision);
  const wanted = value && { value, lease: isGone ? 0n : (lease ?? current?.lease ?? 0n) };
  return { key, current, wanted, origin: latin1FromBytes(key) };
}

interface Reviewed {
  readonly review: ChangeReview;
  readonly typeChoices: TypeChoice[];
  /** Returns the change that stores the edit's value in a prefix for secrets. */
  readonly secretOf: (edit: KeyEdit) => Change | undefined;
}

async function reviewEdits(
  centre: Centre,
  { revision, read }: { revision: number; read: readonly ReadEdit[] },
  asked: Editing,
): Promise<Reviewed> {
  const knowledge = await centre.knowledge();
  const readersOfKey = (key: Uint8Array) => readersOf(knowledge.known.applications, key);
  const { etcd, permissions, signal } = knowledge;
  const reader = asked.reader ?? new PrefixReader(etcd, { at: revision, permissions, signal });
  const withType = await readTyping(knowledge, asked.edits, reader);
  const answers = answersOf(asked);
  // A value that stays the same still moves if the user calls it a secret. If it is set by a name that is
  // listed, a secret that the user cannot read may override it.
  const isSecretFor = (each: Reader, change: Change): boolean =>
    answers(keyNameIn(each.prefix, change.key) ?? "", change) === "secret" ||
    (asked.unseen !== undefined && knowledge.secrets.isListed(each, change.key));
  const isNeeded = ({ changes: [change, mark] }: TypedEdit): boolean =>
    asked.putsEqualValues === true ||
    mark !== undefined ||
    !isSameState(change!.current, change!.wanted) ||
    readersOfKey(change!.key).some((each) => !isOfSecrets(each) && isSecretFor(each, change!));
  async function reviewed(typed: readonly TypedEdit[]): Promise<Reviewed> {
    const changes = typed.filter(isNeeded).flatMap((each) => each.changes);
    const targets = asked.edits.map(({ key }) => key);
    const review = await reviewChange(
      centre,
      { kind: "edit", changes, unseen: asked.unseen },
      { ...asked, targets, reader },
    );
    const isSecret = ({ key }: Change): boolean => readersOfKey(key).some(isOfSecrets);
    const secrets = new Map(review.changes.filter(isSecret).map((each) => [each.origin, each]));
    return {
      review,
      typeChoices: typed.flatMap(({ choice }) => choice ?? []),
      secretOf: ({ key }) => secrets.get(latin1FromBytes(key)),
    };
  }
  const typed: TypedEdit[] = [];
  for (const each of read) typed.push(await withType(changeOf(each), each.edit.type));
  const first = await reviewed(typed);
  // A new token or PIN of digits is text. Only the review knows which values are secrets.
  const digits = [...read.entries()].filter(
    ([at, { edit }]) => typed[at]!.isNumberBySpelling && first.secretOf(edit) !== undefined,
  );
  for (const [at, each] of digits) typed[at] = await withType(changeOf(each), "string");
  return digits.length === 0 ? first : reviewed(typed);
}

/** A value that expires gets no type, and is not moved to the secrets. */
async function reviewExpiring(
  centre: Centre,
  read: readonly ReadEdit[],
  asked: Editing,
): Promise<Reviewed> {
  const review = await reviewChange(centre, { kind: "final", changes: read.map(changeOf) }, asked);
  return { review, typeChoices: [], secretOf: () => undefined };
}

function refusalOfMarkers(edits: readonly KeyEdit[]): Refusal | undefined {
  if (!edits.some(({ value, hadConflicts }) => hadConflicts && value && hasConflictMarkers(value)))
    return undefined;
  const reason =
    "you both changed the same lines. Keep the correct lines between <<<<<<< and >>>>>>>, and delete the three marker lines";
  return { kind: "impossible", reason };
}

export async function editKeys(centre: Centre, asked: Editing): Promise<EditPlan> {
  const { edits, ttlSeconds } = asked;
  if (edits.length > changesMax)
    throw new OperationError(
      `one transaction can change ${keyCount(changesMax)}, and you have edited ${edits.length}`,
    );
  const { revision, read } = await readEdits(centre, asked);
  const { review, typeChoices, secretOf } = await (ttlSeconds === undefined
    ? reviewEdits(centre, { revision, read }, asked)
    : reviewExpiring(centre, read, asked));
  const stale = read.flatMap((each) => staleOf(each, secretOf(each.edit)) ?? []);
  const refusal = outdatedBy(stale) ?? refusalOfMarkers(edits);
  const guards = edits.flatMap(({ origin, modRevision }) =>
    origin && modRevision === 0 ? [{ key: origin.key, replaces: origin.modRevision }] : [],
  );
  const plan = await (ttlSeconds === undefined
    ? planTransaction(centre, { revision, review, refusal, guards }, asked)
    : planExpiring(centre, { revision, review, refusal, ttlSeconds }, asked));
  const [first] = stale;
  const show = first && (await readShow(centre, { alsoHides: review.isWriteOnly }));
  const { applications } = review.snapshot.known;
  const spaces = review.changes.flatMap((change) =>
    hiddenSpaceWarnings(
      change,
      (value) => secrecyAmong(applications, [change.key], [value], review.isWriteOnly) !== "none",
    ),
  );
  return {
    ...plan,
    conflict: first && conflictOf(show!, first),
    typeChoices,
    warnings: [...read.map(changeOf).flatMap(valueWarningsOf), ...spaces],
  };
}

/** @throws OperationError if the value cannot have this type. */
export function checkType({ key, value, type }: Pick<KeyEdit, "key" | "value" | "type">): void {
  const text = value && textOf(value);
  if (type !== undefined && (text === undefined || readAs(text, type) === undefined))
    throw new OperationError(
      `the value of ${escapeBytes(key)} cannot be read as ${typeNames[type]}`,
    );
}

/** Gives a stored value another type, and keeps its text. */
export async function setType(
  centre: Centre,
  { key, type, ...choices }: Choices & { readonly key: Uint8Array; readonly type: ValueType },
): Promise<EditPlan> {
  const pair = await centre.etcd.get(key, { signal: centre.signal });
  if (pair === undefined) throw new OperationError(`${escapeBytes(key)} no longer exists`);
  if (pair.lease !== 0n)
    throw new OperationError(
      `${escapeBytes(key)} has a lease, so only its spelling gives it a type`,
    );
  const edit = { key, value: pair.bytes, type, modRevision: pair.modRevision };
  checkType(edit);
  return editKeys(centre, { ...choices, edits: [edit] });
}
