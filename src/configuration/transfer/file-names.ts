// What the names of settings files say about their profiles and their order. An import takes the files
// and the order of its command line, and warns if the program would read them differently.
import { escapeForTerminal } from "../../base/index.ts";
import { OperationError } from "../../connection/index.ts";
import { quoted } from "./import-file.ts";
import type { Imported } from "./import.ts";
import type { Note } from "./notes.ts";
import { exclusionNote, otherProfileAdvice } from "./profiles.ts";

interface FileName {
  /** As the user typed it, and safe to print. */
  readonly label: string;
  readonly directory: string;
  /** The name without its directory and extension. */
  readonly stem: string;
  readonly extension: string;
  /** `application-prod.yml` belongs to the Spring profile `prod`. */
  readonly profile: string | undefined;
}

function fileNameOf({ name }: Imported): FileName {
  const [, directory = "", stem = "", extension = ""] =
    /^(.*[/\\])?(.*?)(?:\.(properties|ya?ml|json|toml))?$/s.exec(name)!;
  const isSpring = /^(?:properties|ya?ml)$/.test(extension);
  const profile = isSpring ? /^(?:application|bootstrap)-(.+)/.exec(stem)?.[1] : undefined;
  return { label: escapeForTerminal(name), directory, stem, extension, profile };
}

const profilesIn = (files: readonly Imported[]): Set<string> =>
  new Set(files.flatMap((file) => [...file.profiles, fileNameOf(file).profile ?? []].flat()));

function unknownProfiles(files: readonly Imported[], chosen: readonly string[]): string[] {
  const known = profilesIn(files);
  return chosen.filter((name) => name !== "default" && !known.has(name));
}

/**
 * Refuses a profile that none of the files names, because a typo would import the main settings. Files
 * without any conditions offer no wrong choice, so they pass.
 */
export function checkProfiles(files: readonly Imported[], chosen: readonly string[]): void {
  const [unknown] = unknownProfiles(files, chosen);
  if (unknown === undefined || files.every(({ profiles }) => profiles.length === 0)) return;
  const known = profilesIn(files);
  throw new OperationError(
    `no document uses the profile ${quoted(unknown)}. ` +
      `Choose from ${[...known].map(quoted).join(", ")}${otherProfileAdvice(known)}`,
  );
}

export function fileNameNotes(files: readonly Imported[], chosen: readonly string[]): Note[] {
  // An empty file overrides nothing, but its name can still introduce a profile.
  const filled = files.filter(({ keys }) => keys.length > 0);
  const texts = [
    ...profileFileNotes(files, chosen),
    ...defaultFileNotes(filled),
    ...modeNotes(filled),
    ...orderNotes(filled, chosen),
  ];
  return texts.map((text) => ({ kind: "override", text }));
}

function profileFileNotes(files: readonly Imported[], chosen: readonly string[]): string[] {
  if (files.length === 0) return [];
  const named = files.map(fileNameOf).filter(({ profile }) => profile !== undefined);
  if (chosen.length === 0) {
    const profiles = [...new Set(named.map(({ profile }) => quoted(profile!)))];
    if (profiles.length < 2) return [];
    return [`the files of the profiles ${profiles.join(", ")} are merged, as if all were active`];
  }
  const notes = unknownProfiles(files, chosen).map(
    (name) => `no document uses the profile ${quoted(name)}`,
  );
  for (const { label, profile } of named) {
    if (!chosen.includes(profile!))
      notes.push(`${label} is imported, although --profile does not name ${quoted(profile!)}`);
  }
  return notes;
}

/** Spring skips `application-default.yml` once another profile is active. */
const defaultFileNotes = (files: readonly Imported[]): string[] =>
  files.flatMap((file) => {
    const { label, profile } = fileNameOf(file);
    return profile === "default" ? exclusionNote(label, file.keys) : [];
  });

/** The pattern `.env*` matches the files of all modes, but a program reads those of only one. */
function modeNotes(files: readonly Imported[]): string[] {
  const mode = /(?<=^\.env\.)(?:dev|development|test|staging|prod|production)\b/;
  const modes = new Set(files.flatMap((file) => mode.exec(fileNameOf(file).stem)?.[0] ?? []));
  if (modes.size < 2) return [];
  return [`the .env files for ${[...modes].map(quoted).join(", ")} are merged into one prefix`];
}

const templateEnding = /\.(?:example|sample|template|dist|defaults)$/;

/** Says whether a program lets the file `high` override the file `low`. */
function takesPrecedence(high: FileName, low: FileName, chosen: readonly string[]): boolean {
  if (high.directory !== low.directory) return false;
  // Spring prefers properties to YAML.
  if (high.stem === low.stem)
    return high.extension === "properties" && /^ya?ml$/.test(low.extension);
  // `.env.example` ranks below `.env`, and below everything that extends it.
  if (templateEnding.test(high.stem)) return false;
  const base = low.stem.replace(templateEnding, "");
  if (high.stem === base) return true;
  const lowRank = chosen.indexOf(low.profile ?? "");
  const highRank = chosen.indexOf(high.profile ?? "");
  if (lowRank >= 0 && highRank >= 0) return highRank > lowRank;
  // `application-prod.yml` extends `application.yml`, and `.env.production` extends `.env`.
  return [`${base}-`, `${base}.`].some((start) => high.stem.startsWith(start));
}

/** A shell sorts `application*.yml` so that the base file comes last. */
function orderNotes(files: readonly Imported[], chosen: readonly string[]): string[] {
  const names = files.map(fileNameOf);
  return names.flatMap((later, index) => {
    const earlier = names.slice(0, index).find((each) => takesPrecedence(each, later, chosen));
    if (earlier === undefined) return [];
    return (
      `${later.label} overrides ${earlier.label}, because it comes later on the command line. ` +
      "Programs usually read these files in the opposite order. If yours does, swap them"
    );
  });
}
