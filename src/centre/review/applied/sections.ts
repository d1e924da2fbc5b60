// A file can rename a section, but not the secrets in it, because it does not have their values.
import { groupBy } from "../../../base/index.ts";
import { lettersOf } from "../../applications/index.ts";
import { escapeText } from "../../values/index.ts";
import type { Finding } from "../finding.ts";
import type { FilesPlace } from "../intent.ts";
import type { Run } from "./run.ts";

/** The old and the new key of a setting, without their prefix. */
export interface Move {
  readonly from: string;
  readonly to: string;
}

/** Each segment keeps the separator that follows it. */
export function segmentsOf({ application }: FilesPlace, keyName: string): string[] {
  const { separator } = application.definition;
  const parts = separator === "" ? [keyName] : keyName.split(separator);
  return parts.flatMap((part, at) =>
    (at < parts.length - 1 ? part + separator : part).split(/(?<=[._])/),
  );
}

const startsWith = (segments: readonly string[], section: readonly string[]): boolean =>
  segments.length > section.length &&
  section.every((each, at) => lettersOf(each) === lettersOf(segments[at]!));

/** Returns the old and the new section, which are the segments before the common ending. */
function sectionsOf(place: FilesPlace, move: Move): { from: string[]; to: string[] } {
  const from = segmentsOf(place, move.from);
  const to = segmentsOf(place, move.to);
  from.pop();
  to.pop();
  while (from.length > 1 && from.at(-1) === to.at(-1)) {
    from.pop();
    to.pop();
  }
  return { from, to };
}

export function leftSecretFindings(run: Run, moves: readonly Move[]): Finding[] {
  const { files, names, secrets } = run;
  const { application, environment } = files;
  if (environment === undefined || moves.length === 0) return [];
  const listed = new Map(
    secrets
      .listedIn(application)(environment)
      .map((each) => [names.ofKeyName(each), each]),
  );
  const renamed = groupBy(
    moves.map((move) => sectionsOf(files, move)).filter(({ from }) => from.length > 0),
    ({ from }) => from.join(""),
  );
  const given = files.keys.map(({ key }) => segmentsOf(files, names.keyNameOf(key)));
  return [...listed].flatMap(([name, keyName]): Finding[] => {
    const segments = segmentsOf(files, keyName);
    const [section] = [...renamed.values()].find(([one]) => startsWith(segments, one!.from)) ?? [];
    if (section === undefined || given.some((each) => startsWith(each, section.from))) return [];
    const newName = [...section.to, ...segments.slice(section.from.length)].join("");
    const isDeleted = run.knowsSecrets && !run.before.secrets.has(name);
    if (isDeleted || listed.has(names.ofKeyName(newName))) return [];
    if (run.after.secrets.has(names.ofKeyName(newName))) return [];
    const text = `the secret ${escapeText(keyName)} keeps its name, although the settings of its section move. If programs now read ${escapeText(newName)}, set that secret first`;
    return [{ kind: "left-secret", blocks: false, text }];
  });
}
