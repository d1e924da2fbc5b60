// The rule for overrides. The documents of a file, the files of an import and the prefixes of a render
// are all layers, and a later layer overrides an earlier one as a later source does in Spring.
import { memoized } from "./memoized.ts";
import {
  type Entry,
  indexesOf,
  type NameOf,
  propertyOf,
  quotedKey,
  quotedKeys,
  relaxedName,
} from "./names.ts";

export interface Setting<Source extends Entry> {
  /** The entry that gives the value. */
  readonly entry: Source;
  /** The entry that gives the spelling, so that `db.host` stays inside `db` if it overrides `db/host`. */
  readonly first: Source;
  readonly name: string;
  /** The index of the layer that `entry` comes from. */
  readonly layer: number;
}

/** A later setting removed an earlier one that has a different name, because it replaced a list. */
export interface Removal<Source extends Entry> {
  readonly removed: Setting<Source>;
  readonly by: Setting<Source>;
}

export interface Warning<Source extends Entry> {
  /** The later of the entries that the warning is about. */
  readonly entry: Source;
  /** Safe to print. It names keys but no values, which may be secrets. */
  readonly text: string;
}

export interface Combined<Source extends Entry> {
  /** In the order of their layers. If one layer has a name twice, both settings are kept. */
  readonly settings: readonly Setting<Source>[];
  readonly removals: readonly Removal<Source>[];
  readonly warnings: readonly Warning<Source>[];
}

/** How the path of an entry is compared. */
export interface Spelling {
  readonly property: string;
  readonly name: string;
  /** The name up to its first index, if it has one. */
  readonly stem: string | undefined;
}

export function spellingOf(path: readonly string[], nameOf: NameOf): Spelling {
  const property = propertyOf(path);
  const [index] = indexesOf(property);
  return { property, name: nameOf(property), stem: index && nameOf(index.stem) };
}

/**
 * A later layer overrides each setting that has the same name, replaces a list as a whole, and adds to a map.
 * A caller that already has the spellings passes `spell`.
 */
export function combineLayers<Source extends Entry>(
  layers: readonly (readonly Source[])[],
  nameOf: NameOf = (property) => property,
  spell = (entry: Source): Spelling => spellingOf(entry.path, nameOf),
): Combined<Source> {
  const members = layers.map((entries, layer) =>
    entries.map((entry): Member<Source> => {
      const spelling = spell(entry);
      const setting = { entry, first: entry, name: spelling.name, layer };
      return { setting, spelling, isCurrent: true, twin: undefined };
    }),
  );
  return new Combination(members, nameOf).result();
}

/** Says whether these numbers could be the indexes of a list, which count from 0 without a gap. */
const isSequence = (numbers: ReadonlySet<number>): boolean =>
  [...numbers].every((number) => number < numbers.size);

/**
 * Decides whether the later layer replaces a list, or adds to a map. `a[1]` may be an item of a
 * list or an entry of a map. Spring knows the type from the program, but here only the numbers can
 * tell. A list must have the item 0, so without it the later layer adds to a map.
 */
function replacesList(earlier: ReadonlySet<number>, later: ReadonlySet<number>): boolean {
  if (!later.has(0)) return false;
  // The earlier list may have a gap, because someone deleted an item.
  if (earlier.has(0) && isSequence(later)) return true;
  return isSequence(new Set([...earlier, ...later]));
}

/** A setting together with the spelling under which it is compared. */
interface Member<Source extends Entry> {
  setting: Setting<Source>;
  /** The entry's own while its layer is added, and then that of `first`. */
  spelling: Spelling;
  /** False once it is overridden or removed. */
  isCurrent: boolean;
  /** An earlier member of the same layer that has the same name. */
  twin: Member<Source> | undefined;
}

const numberAt = ({ spelling }: Member<Entry>, depth: number): number | undefined =>
  indexesOf(spelling.property)[depth]?.number;

const numbersAt = (members: readonly Member<Entry>[], depth: number): Set<number> =>
  new Set(members.flatMap((member) => numberAt(member, depth) ?? []));

function append<Item>(groups: Map<string, Item[]>, name: string, item: Item): void {
  const group = groups.get(name);
  if (group === undefined) groups.set(name, [item]);
  else group.push(item);
}

/** The spellings of a name and of its stems, each with its relaxed form. */
const relaxedSpellingsOf = memoized((_: Entry, name: string) =>
  [...indexesOf(name).map(({ stem }) => stem), name].map((spelling) => ({
    spelling,
    relaxed: relaxedName(spelling),
  })),
);

class Combination<Source extends Entry> {
  readonly #nameOf: NameOf;
  readonly #layers: readonly (readonly Member<Source>[])[];
  /** These two indexes make the time for a layer independent of the other settings. */
  readonly #byName = new Map<string, Member<Source>>();
  /** It has only the stems that have an index in some layer. Other settings are overridden by name alone. */
  readonly #byStem = new Map<string, Member<Source>[]>();
  readonly #removals: Removal<Source>[] = [];
  readonly #warnings: Warning<Source>[] = [];

  constructor(layers: readonly (readonly Member<Source>[])[], nameOf: NameOf) {
    this.#nameOf = nameOf;
    this.#layers = layers;
    const filled = layers.filter(({ length }) => length > 0);
    if (filled.length < 2) return;
    for (const members of filled)
      for (const { spelling } of members)
        if (spelling.stem !== undefined) this.#byStem.set(spelling.stem, []);
    for (const members of filled) this.#add(members);
  }

  result(): Combined<Source> {
    const settings: Setting<Source>[] = [];
    for (const members of this.#layers)
      for (const { setting, isCurrent } of members) if (isCurrent) settings.push(setting);
    const warningsOf = () => [...this.#warnings, ...this.#spellingWarnings(settings)];
    let warnings: Warning<Source>[] | undefined;
    return {
      settings,
      removals: this.#removals,
      get warnings() {
        return (warnings ??= warningsOf());
      },
    };
  }

  #add(later: readonly Member<Source>[]): void {
    const firstSpellings = later.map((member) => this.#inheritSpelling(member));
    for (const { setting } of later)
      for (let each = this.#byName.get(setting.name); each; each = each.twin)
        each.isCurrent = false;
    const groups = new Map<string, Member<Source>[]>();
    for (const member of later) {
      const { name, stem = name } = member.spelling;
      if (this.#byStem.has(stem)) append(groups, stem, member);
    }
    for (const [stem, group] of groups) {
      const earlier = this.#byStem.get(stem)!;
      this.#override(earlier, group, 0);
      this.#byStem.set(
        stem,
        earlier.filter(({ isCurrent }) => isCurrent),
      );
    }
    for (const [at, member] of later.entries()) {
      member.spelling = firstSpellings[at]!;
      const { name, stem = name } = member.spelling;
      const other = this.#byName.get(name);
      if (other?.isCurrent === true) member.twin = other;
      this.#byName.set(name, member);
      this.#byStem.get(stem)?.push(member);
    }
  }

  /** Returns the spelling of the first entry that has this name. */
  #inheritSpelling(member: Member<Source>): Spelling {
    let last = this.#byName.get(member.setting.name);
    while (last?.isCurrent === false) last = last.twin;
    if (last === undefined) return member.spelling;
    member.setting = { ...member.setting, first: last.setting.first };
    return last.spelling;
  }

  /** Returns the name up to the index with this position, or the whole name if it has fewer indexes. */
  #stemAt(property: string, depth: number): string {
    return this.#nameOf(indexesOf(property)[depth]?.stem ?? property);
  }

  #groupsAt(members: readonly Member<Source>[], depth: number): Map<string, Member<Source>[]> {
    const groups = new Map<string, Member<Source>[]>();
    for (const member of members)
      append(groups, this.#stemAt(member.spelling.property, depth), member);
    return groups;
  }

  /** All members have the same stem, such as `a`, `a[0]` and `a[1].b`. */
  #override(
    earlier: readonly Member<Source>[],
    later: readonly Member<Source>[],
    depth: number,
  ): void {
    if (earlier.length === 0) return;
    const by = later[0]!.setting;
    const earlierNumbers = numbersAt(earlier, depth);
    const laterNumbers = numbersAt(later, depth);
    const isWhole = (member: Member<Source>): boolean => numberAt(member, depth) === undefined;
    if (later.some(isWhole) || replacesList(earlierNumbers, laterNumbers)) {
      const removed = this.#remove(earlier, by);
      if (removed.length > 0 && !(isSequence(earlierNumbers) && isSequence(laterNumbers)))
        this.#warn(
          by,
          `is treated as a list, which replaces ${quotedKeys(removed)}. ` +
            "If it is a map, repeat those entries next to it",
        );
      return;
    }
    this.#remove(earlier.filter(isWhole), by);
    if (earlierNumbers.size > 0 && isSequence(earlierNumbers) && !laterNumbers.has(0))
      this.#warn(
        by,
        `is merged with ${quotedKey(earlier[0]!.setting.entry)} as in a map, because there is no item [0] next to it. ` +
          "If this is a list, override all of its items",
      );
    // An entry of a map may contain a list of its own.
    const entries = earlier.filter((member) => !isWhole(member));
    const earlierGroups = this.#groupsAt(entries, depth + 1);
    for (const [stem, group] of this.#groupsAt(later, depth + 1))
      this.#override(earlierGroups.get(stem) ?? [], group, depth + 1);
  }

  /** Returns the entries that it has removed. A setting that was overridden by name is already gone. */
  #remove(members: readonly Member<Source>[], by: Setting<Source>): Source[] {
    const entries: Source[] = [];
    for (const member of members) {
      if (!member.isCurrent) continue;
      const { setting } = member;
      member.isCurrent = false;
      this.#removals.push({ removed: setting, by });
      entries.push(setting.entry);
    }
    return entries;
  }

  #warn({ entry }: Setting<Source>, text: string): void {
    this.#warnings.push({ entry, text: `${quotedKey(entry)} ${text}` });
  }

  /** Finds names that are the same for Spring, but differ for other programs and so were not overridden. */
  #spellingWarnings(settings: readonly Setting<Source>[]): Warning<Source>[] {
    if (settings[0]?.layer === settings.at(-1)?.layer) return [];
    const earliest = new Map<string, { setting: Setting<Source>; spelling: string }>();
    const warnings: Warning<Source>[] = [];
    for (const setting of settings) {
      const { entry, layer, name } = setting;
      let conflict: Source | undefined;
      for (const { spelling, relaxed } of relaxedSpellingsOf(entry, name)) {
        const other = earliest.get(relaxed);
        if (other === undefined) earliest.set(relaxed, { setting, spelling });
        else if (other.setting.layer < layer && other.spelling !== spelling)
          conflict = other.setting.entry;
      }
      if (conflict === undefined) continue;
      const text =
        `${quotedKey(entry)} does not override ${quotedKey(conflict)}, ` +
        "so Spring may use either value. If they are the same setting, spell them the same way";
      warnings.push({ entry, text });
    }
    return warnings;
  }
}
