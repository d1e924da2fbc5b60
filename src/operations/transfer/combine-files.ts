// Combines the files of one import into the keys to write, by the rules that render has for prefixes.
import { emptyBytes, equalBytes } from "../../base/index.ts";
import type { WantedKey } from "../history/index.ts";
import {
  combineLayers,
  type Entry,
  pathOf,
  propertyOf,
  quotedKey,
  quotedKeys,
  referencesIn,
  treeOf,
  variableNameOf,
} from "../settings/index.ts";
import { textOf } from "../values/index.ts";
import {
  checkProfiles,
  defaultFileNotes,
  modeNotes,
  orderNotes,
  profileFileNotes,
} from "./file-names.ts";
import type { Imported, ImportFormat, ImportOptions } from "./import.ts";

export type CombineOptions = Pick<ImportOptions, "prefix" | "separator" | "profiles">;

/** A key of a settings file. */
export interface FileEntry extends Entry {
  readonly key: Uint8Array;
  readonly wanted: WantedKey;
  readonly file: Imported;
}

interface CombinedFiles {
  /** Ready for `planState`. A key may appear several times, and then its last value counts. */
  readonly keys: readonly WantedKey[];
  /** The keys that are settings, as opposed to records. */
  readonly settings: readonly FileEntry[];
  /** Safe to print. */
  readonly notes: readonly string[];
}

/** The other formats contain records, such as an export, which are written exactly as they are. */
const settingsFormats = new Set<ImportFormat>(["nested", "properties", "toml", "env"]);

/** Render refuses a prefix with more keys, and combining a million would take gigabytes. */
const settingsMax = 100_000;

/** @throws OperationError for a profile that none of the files knows. */
export function combineFiles(files: readonly Imported[], options: CombineOptions): CombinedFiles {
  const { prefix = emptyBytes, separator = "/", profiles = [] } = options;
  checkProfiles(files, profiles);
  const settingsFiles = files.filter(({ format }) => settingsFormats.has(format));
  if (settingsFiles.reduce((sum, { keys }) => sum + keys.length, 0) > settingsMax) {
    const note =
      "more than 100,000 settings are too many for quorate render, " +
      "so they are written without combining their lists or looking for obsolete keys";
    return { keys: files.flatMap(({ keys }) => keys), settings: [], notes: [note] };
  }
  const layers = settingsFiles.map((file) =>
    file.keys.map((wanted): FileEntry => {
      const path = pathOf(textOf(wanted.key.subarray(prefix.length))!, separator);
      return { key: wanted.key, path, wanted, file };
    }),
  );
  const combined = combineLayers(layers);
  const settings = combined.settings.map(({ entry, first }) => ({
    ...entry,
    key: first.key,
    path: first.path,
  }));
  const finalKeys = new Map(combined.settings.map(({ name, first }) => [name, first.key]));
  const keyOf = new Map<WantedKey, Uint8Array | undefined>();
  // An overridden value stays in the list under the final key, so that the plan reports the override.
  for (const { wanted, path } of layers.flat()) keyOf.set(wanted, finalKeys.get(propertyOf(path)));
  for (const { wanted, key } of settings) keyOf.set(wanted, key);
  const keys = files
    .flatMap((file) => file.keys)
    .flatMap((wanted) => {
      const key = keyOf.has(wanted) ? keyOf.get(wanted) : wanted.key;
      return key === undefined ? [] : [{ ...wanted, key }];
    });
  const dropped = combined.removals
    .filter(({ removed }) => !finalKeys.has(removed.name))
    .map(({ removed }) => removed.entry);
  const variables = settings.filter(({ file }) => file.format === "env");
  // An empty file has no format, but its name can still introduce a profile.
  const namedFiles = files.filter(
    (file) => settingsFormats.has(file.format) || file.keys.length === 0,
  );
  // Without a prefix, a name such as `/app/port` is a complete key.
  const isInFolder = textOf(prefix)?.endsWith(separator) === true;
  const doubled = settings.filter(({ path }) => isInFolder && path.length > 1 && path[0] === "");
  const notes = [
    ...profileFileNotes(namedFiles, profiles),
    ...defaultFileNotes(settingsFiles),
    ...modeNotes(settingsFiles),
    ...orderNotes(settingsFiles, profiles),
    ...listNote("a later file replaces the whole list, so these keys are not imported", dropped),
    ...combined.warnings.map(({ entry, text }) => noteAt(entry, text)),
    ...collisionNotes(settings),
    ...listNote(
      "these names begin with the separator, so quorate render may refuse the prefix",
      doubled,
    ),
    ...referenceNotes(variables),
    ...renamingNotes(variables),
  ];
  return { keys, settings, notes };
}

const noteAt = ({ wanted }: FileEntry, text: string): string => `${wanted.origin}: ${text}`;

const listNote = (text: string, entries: readonly FileEntry[]): string[] =>
  entries.length === 0 ? [] : [noteAt(entries[0]!, `${text}: ${quotedKeys(entries)}`)];

/** A file of keys that are not meant for render can have thousands of collisions. */
const collisionsMax = 20;

/** Finds the keys that an import can store, but that cannot be rendered together. */
function collisionNotes(settings: readonly FileEntry[]): string[] {
  const notes: string[] = [];
  const byName = new Map<string, FileEntry>();
  for (const setting of settings) {
    const name = propertyOf(setting.path);
    const other = byName.get(name) ?? setting;
    byName.set(name, other);
    if (!equalBytes(other.key, setting.key))
      notes.push(
        noteAt(
          setting,
          `${quotedKey(setting)} and ${quotedKey(other)} are the same setting, ` +
            "so quorate render will refuse the prefix until you delete one of them",
        ),
      );
  }
  treeOf(settings, (value, below) => {
    const text =
      `${quotedKey(value)} has a value, and also has ${quotedKey(below)} below it, ` +
      "so quorate render will refuse to write JSON or YAML until you delete one of them, both in etcd and in its file";
    notes.push(noteAt(value, text));
  });
  if (notes.length <= collisionsMax) return notes;
  return [...notes.slice(0, collisionsMax), `${notes.length - collisionsMax} more keys collide`];
}

/** Properties on standard input and TOML without tables are also read as .env, but are not variables. */
function isVariable({ path, file }: FileEntry): boolean {
  if (path.length > 1 || /\.toml$/i.test(file.name)) return false;
  return /\.env\b/i.test(file.name) || !path[0]!.includes(".");
}

function renamingNotes(settings: readonly FileEntry[]): string[] {
  const renamed = settings
    .filter(isVariable)
    .filter(({ path }) => variableNameOf(path[0]!) !== path[0]);
  return listNote(
    "quorate render and run write variables in upper case unless --keep-case turns that off for every key, " +
      "and always write _ for a dot or hyphen, so these names would change",
    renamed,
  );
}

/** A .env file gives a reference the value from the lines above it, but etcd keeps only the last value. */
function referenceNotes(variables: readonly FileEntry[]): string[] {
  const lastPositions = new Map(
    variables.map(({ path }, position) => [propertyOf(path), position]),
  );
  const affected = variables.filter(({ wanted }, position) =>
    referencesIn(textOf(wanted.value!)!).some((name) => (lastPositions.get(name) ?? -1) > position),
  );
  return listNote(
    "these keys refer to a variable that is set later. " +
      "Only the last value of each variable is stored, so they may expand differently after quorate render",
    affected,
  );
}
