// The rule for overrides. The documents of a file, the files of an import and the prefixes of a render
// are all layers, and a later layer overrides an earlier one as a later source does in Spring.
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

/** A later layer overrides each setting that has the same name, replaces a list as a whole, and adds to a map. */
export function combineLayers<Source extends Entry>(
  layers: readonly (readonly Source[])[],
  nameOf: NameOf = (property) => property,
): Combined<Source> {
  const combination = new Combination<Source>(nameOf);
  for (const [index, layer] of layers.entries()) combination.add(layer, index);
  return combination.result();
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
  readonly setting: Setting<Source>;
  readonly property: string;
}

const numberAt = ({ property }: Member<Entry>, depth: number): number | undefined =>
  indexesOf(property)[depth]?.number;

const numbersAt = (members: readonly Member<Entry>[], depth: number): Set<number> =>
  new Set(members.flatMap((member) => numberAt(member, depth) ?? []));

function append<Item>(groups: Map<string, Item[]>, name: string, item: Item): void {
  const group = groups.get(name);
  if (group === undefined) groups.set(name, [item]);
  else group.push(item);
}

class Combination<Source extends Entry> {
  readonly #nameOf: NameOf;
  /** The current settings, in the order of their layers. */
  readonly #current = new Set<Setting<Source>>();
  /** These two indexes make the time for a layer independent of the other settings. */
  readonly #byName = new Map<string, Setting<Source>[]>();
  readonly #byStem = new Map<string, Member<Source>[]>();
  readonly #removals: Removal<Source>[] = [];
  readonly #warnings: Warning<Source>[] = [];

  constructor(nameOf: NameOf) {
    this.#nameOf = nameOf;
  }

  add(entries: readonly Source[], layer: number): void {
    const later = entries.map((entry): Member<Source> => {
      const property = propertyOf(entry.path);
      const name = this.#nameOf(property);
      const first = this.#byName.get(name)?.at(-1)?.first ?? entry;
      return { setting: { entry, first, name, layer }, property };
    });
    for (const { setting } of later) {
      for (const overridden of this.#byName.get(setting.name) ?? [])
        this.#current.delete(overridden);
    }
    if (this.#byStem.size > 0) {
      for (const [stem, group] of this.#groupsAt(later, 0))
        this.#override(this.#byStem.get(stem) ?? [], group, 0);
    }
    const stems = new Set(later.map(({ property }) => this.#stemAt(property, 0)));
    for (const { setting } of later) this.#byName.delete(setting.name);
    for (const stem of stems) {
      const kept = this.#byStem.get(stem)?.filter(({ setting }) => this.#current.has(setting));
      if (kept !== undefined) this.#byStem.set(stem, kept);
    }
    for (const { setting } of later) {
      const property = propertyOf(setting.first.path);
      this.#current.add(setting);
      append(this.#byName, setting.name, setting);
      append(this.#byStem, this.#stemAt(property, 0), { setting, property });
    }
  }

  result(): Combined<Source> {
    const settings = [...this.#current];
    const warnings = [...this.#warnings, ...this.#spellingWarnings(settings)];
    return { settings, removals: this.#removals, warnings };
  }

  /** Returns the name up to the index with this position, or the whole name if it has fewer indexes. */
  #stemAt(property: string, depth: number): string {
    return this.#nameOf(indexesOf(property)[depth]?.stem ?? property);
  }

  #groupsAt(members: readonly Member<Source>[], depth: number): Map<string, Member<Source>[]> {
    const groups = new Map<string, Member<Source>[]>();
    for (const member of members) append(groups, this.#stemAt(member.property, depth), member);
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
    for (const { setting } of members) {
      if (!this.#current.delete(setting)) continue;
      this.#byName.delete(setting.name);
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
      for (const spelling of [...indexesOf(name).map(({ stem }) => stem), name]) {
        const relaxed = relaxedName(spelling);
        const other = earliest.get(relaxed) ?? { setting, spelling };
        earliest.set(relaxed, other);
        if (other.setting.layer < layer && other.spelling !== spelling)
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
