/** A planted bug: replaces one snippet of one source file. */
export interface Mutant {
  readonly name: string;
  /** The issue of etcd it stands for, or the rule it breaks. */
  readonly about: string;
  readonly file: string;
  readonly snippet: string;
  readonly instead: string;
  /** The suite that catches it: plain seeds, seeds with byte streams or damage, WAL power losses, backups. */
  readonly net:
    | "seeds"
    | "byte streams"
    | "damage"
    | "early commit"
    | "catch up"
    | "a test"
    | "crash suite"
    | "backup sequences"
    | "foundings"
    | "authors"
    | "neighbours"
    | "impatient clients"
    | "full disks"
    | "operator"
    | "centre"
    | "autopilot";
  /** With the net "a test": the test file that must fail. */
  readonly testFile?: string;
  /** The cluster size needed to expose it, if the size matters. */
  readonly members?: number;
  /** The invariant that it must violate. Any other violation may be a bug in the model. */
  readonly invariant?: string;
}

export type MutantRow = readonly [
  name: string,
  about: string,
  file: string,
  snippet: string,
  instead: string,
];

/** Mutants for which `testFile` must fail. */
export const byTest = (testFile: string, rows: readonly MutantRow[]): Mutant[] =>
  mutantsOf("a test", rows).map((mutant) => Object.assign(mutant, { testFile }));

/** Turns table rows into mutants. File paths are relative to `folder`. */
export const mutantsOf = (
  net: Mutant["net"],
  rows: readonly MutantRow[],
  folder = "src/",
): Mutant[] =>
  rows.map(([name, about, file, snippet, instead]) => ({
    name,
    about,
    file: folder + file,
    snippet,
    instead,
    net,
  }));
