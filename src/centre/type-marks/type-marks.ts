// Keeps a setting and its type mark together in a set of changes. `settings` has the rules for marks.
import { compareBytes, latin1FromBytes, prefixEnd } from "../../base/index.ts";
import { type Etcd, isPermissionDenied, type Pair } from "../../client/index.ts";
import {
  markChangesOf,
  markedTypeOf,
  markOf,
  marksPrefixOf,
  storedTypeOf,
  type TypedBytes,
  type TypedWrite,
  typeNames,
  type ValueType,
} from "../../settings/index.ts";
import {
  type Change,
  currentOf,
  isSameState,
  leaseNote,
  type StoredKeyState,
} from "../changes/index.ts";
import { flatOperationsMax, type ReadOptions, withRanges } from "../ranges/index.ts";

/** Listing this many names costs about as much as one read of a range. */
const listedKeysPerKey = 4;

type StoredKey = StoredKeyState & { readonly key: Uint8Array };

/** The stored marks of some keys. */
export class StoredMarks {
  readonly #states = new Map<string, Map<ValueType, StoredKeyState>>();

  /** Ignores the pairs that are not marks. */
  constructor(pairs: Iterable<Pair>) {
    for (const pair of pairs) this.add({ key: pair.keyBytes, ...currentOf(pair)! });
  }

  add({ key, value, lease, modRevision }: StoredKey): void {
    const mark = markOf({ key, value });
    if (mark === undefined) return;
    const id = latin1FromBytes(mark.settingKey);
    const marks = this.#states.get(id) ?? new Map<ValueType, StoredKeyState>();
    this.#states.set(id, marks.set(mark.type, { value, lease, modRevision }));
  }

  /** Returns the type that a mark gives to this value of the key, if one does. */
  typeOf(key: Uint8Array, value: Uint8Array): ValueType | undefined {
    return markedTypeOf(value, [...this.#marksOf(key).keys()]);
  }

  /** Returns the type that readers get for this value of the key, with or without a mark. */
  storedTypeOf(key: Uint8Array, value: Uint8Array): ValueType | undefined {
    return storedTypeOf({ value, type: this.typeOf(key, value) });
  }

  /**
   * Returns the guarded changes of marks that belong into the transaction of this write. A new key does not get
   * the type of a mark that an earlier one has left behind.
   */
  changesOf(write: TypedWrite, { isNew } = { isNew: false }): Change[] {
    const marks = this.#marksOf(write.key);
    const { value } = write;
    const type =
      write.type ?? (isNew && value && marks.size > 0 ? storedTypeOf({ value }) : undefined);
    return markChangesOf({ ...write, type }, [...marks.keys()]).map(({ key, value }) => ({
      key,
      current: marks.get(markOf({ key })!.type),
      wanted: value && { value, lease: 0n },
    }));
  }

  #marksOf(key: Uint8Array): ReadonlyMap<ValueType, StoredKeyState> {
    return this.#states.get(latin1FromBytes(key)) ?? new Map();
  }
}

/** Returns undefined if the user may not read them. */
async function readMarkRanges(
  etcd: Etcd,
  keys: readonly { readonly key: Uint8Array }[],
  options: ReadOptions,
): Promise<Pair[] | undefined> {
  const targetOf = ({ key }: (typeof keys)[number]) => ({ prefix: marksPrefixOf(key) });
  const found: (readonly Pair[])[] = [];
  try {
    for await (const [, pairs] of withRanges(etcd, keys, targetOf, options)) found.push(pairs);
    return found.flat();
  } catch (error) {
    if (isPermissionDenied(error)) return undefined;
    throw error;
  }
}

/** A grant for a single key does not cover its marks. Such a key is taken to have none. */
async function readMarksOfEach(
  etcd: Etcd,
  keys: readonly { readonly key: Uint8Array }[],
  options: ReadOptions,
): Promise<StoredMarks> {
  const all = await readMarkRanges(etcd, keys, options);
  if (all !== undefined) return new StoredMarks(all);
  const readable: Pair[][] = [];
  for (const key of keys) readable.push((await readMarkRanges(etcd, [key], options)) ?? []);
  return new StoredMarks(readable.flat());
}

/** If there is little else among many keys, one listing of names replaces a read for each. */
export async function readMarks(
  etcd: Etcd,
  keys: readonly { readonly key: Uint8Array }[],
  options: ReadOptions,
): Promise<StoredMarks> {
  if (keys.length <= flatOperationsMax) return readMarksOfEach(etcd, keys, options);
  const starts = keys.map(({ key }) => marksPrefixOf(key));
  const from = starts.reduce((a, b) => (compareBytes(a, b) <= 0 ? a : b));
  const to = starts.map(prefixEnd).reduce((a, b) => (compareBytes(a, b) >= 0 ? a : b));
  const marked = new Set<string>();
  try {
    if ((await etcd.count({ from, to }, options)) > listedKeysPerKey * keys.length)
      return await readMarksOfEach(etcd, keys, options);
    for await (const { keyBytes: key } of etcd.list({ from, to }, { ...options, keysOnly: true })) {
      const owner = markOf({ key })?.settingKey;
      if (owner !== undefined) marked.add(latin1FromBytes(owner));
    }
  } catch (error) {
    if (!isPermissionDenied(error)) throw error;
    return readMarksOfEach(etcd, keys, options);
  }
  return readMarksOfEach(
    etcd,
    keys.filter(({ key }) => marked.has(latin1FromBytes(key))),
    options,
  );
}

/**
 * Adds the changes of marks that `wanted.type` needs, each after its key, and fills in `current.type`.
 * Pass the keys whose text stays the same too: they are dropped unless their type changes.
 */
export function withMarkChanges(marks: StoredMarks, changes: readonly Change[]): Change[] {
  const named = new Set(changes.map(({ key }) => latin1FromBytes(key)));
  return changes.flatMap((change) => {
    const { key, current, wanted } = change;
    const own = marks
      .changesOf({ key, value: wanted?.value, type: wanted?.type }, { isNew: !current })
      .filter((each) => !named.has(latin1FromBytes(each.key)));
    if (own.length === 0 && isSameState(current, wanted)) return [];
    const typed = current && { ...current, type: marks.typeOf(key, current.value) };
    return [{ ...change, current: typed }, ...own];
  });
}

/**
 * Returns one change for each setting, to show or count them. The changes of a key's marks become the
 * `type` of its two states. A mark that changes without its key stays a change of its own.
 */
export function foldMarkChanges<Item extends Pick<Change, "key" | "current" | "wanted">>(
  changes: readonly Item[],
): Item[] {
  const named = new Set(changes.map(({ key }) => latin1FromBytes(key)));
  const marks = new Map<string, { before: ValueType[]; after: ValueType[] }>();
  const settings = changes.filter(({ key, current, wanted }) => {
    const mark = markOf({ key, value: (wanted ?? current)?.value });
    const id = mark && latin1FromBytes(mark.settingKey);
    if (id === undefined || !named.has(id)) return true;
    const sides = marks.get(id) ?? { before: [], after: [] };
    if (current !== undefined) sides.before.push(mark!.type);
    if (wanted !== undefined) sides.after.push(mark!.type);
    marks.set(id, sides);
    return false;
  });
  return settings.map((change) => {
    const { key, current, wanted } = change;
    const sides = marks.get(latin1FromBytes(key));
    if (sides === undefined) return change;
    return {
      ...change,
      current: current && { ...current, type: markedTypeOf(current.value, sides.before) },
      wanted: wanted && { ...wanted, type: markedTypeOf(wanted.value, sides.after) },
    };
  });
}

/** Describes the type of a folded change, unless the spellings say everything. */
export function typeNote({
  current,
  wanted,
}: {
  readonly current: TypedBytes | undefined;
  readonly wanted: TypedBytes | undefined;
}): string | undefined {
  const isMarked = (state: TypedBytes | undefined): boolean =>
    state !== undefined && storedTypeOf(state) !== storedTypeOf({ value: state.value });
  const after = wanted && storedTypeOf(wanted);
  if (after === undefined || !(isMarked(current) || isMarked(wanted))) return undefined;
  const before = (current && storedTypeOf(current)) ?? after;
  return `as ${typeNames[after]}${before === after ? "" : ` instead of ${typeNames[before]}`}`;
}

/** What a list of changes says next to one of them. */
export const changeNote = (change: Change): string | undefined =>
  [typeNote(change), leaseNote(change)].filter(Boolean).join("; ") || undefined;
