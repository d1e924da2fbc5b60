// Reads the files that import and apply are given, and prints the notes about them.
import { stat } from "node:fs/promises";
import { errorText, escapeForTerminal } from "../../../base/index.ts";
import {
  type Imported,
  importFormats,
  isWarningNote,
  type Note,
  noteText,
  parseImport,
  yamlVersions,
} from "../../operations/index.ts";
import type { AllowedTypes } from "../../../settings/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { suggestedCommand } from "../../../terminal/printing/index.ts";
import { choiceOf } from "../arguments.ts";
import { readDirectory } from "../import-directory.ts";
import { readInput } from "../import-input.ts";

export function printInformation(call: Call, notes: readonly Note[]): void {
  for (const note of notes.filter((each) => !isWarningNote(each))) call.err(`${noteText(note)}\n`);
}

export function printWarnings(call: Call, notes: readonly Note[]): void {
  const ending = call.flags.bool("dry-run") ? ". Do so only after the real import:" : ":";
  for (const note of notes.filter(isWarningNote)) {
    const { obsolete = [] } = note;
    call.err(`warning: ${noteText(note)}${obsolete.length > 0 ? ending : ""}\n`);
    for (const key of obsolete)
      call.err(`    ${suggestedCommand(call, ["etcdctl", "del"], { key })}\n`);
  }
}

export function sharedOptionsOf({ flags }: Call): {
  prefix: Uint8Array;
  separator: string;
  profiles: string[];
  asWritten: boolean;
} {
  const separator = flags.string("separator");
  if (separator === "") throw new ExitError(128, "--separator must not be empty");
  const profiles = flags.strings("profile").map((each) => each.trim());
  return {
    prefix: Buffer.from(flags.string("prefix")),
    separator,
    profiles,
    asWritten: flags.bool("as-written"),
  };
}

/** The path `-` is standard input. */
export async function readImport(
  call: Call,
  path: string,
  allowedTypes: AllowedTypes,
  shared = sharedOptionsOf(call),
): Promise<Imported> {
  const name = path === "-" ? "standard input" : path;
  const options = {
    ...shared,
    name,
    encoding: call.flags.string("encoding") || undefined,
    format: choiceOf(call, "format", importFormats),
    yamlVersion: choiceOf(call, "yaml-version", yamlVersions),
    allowedTypes,
  };
  // If this fails, reading the file reports why.
  const stats = path === "-" ? undefined : await stat(path).catch(() => undefined);
  if (stats?.isDirectory() === true) return readImportDirectory(call, path, options);
  const bytes = await readInput(call, path).catch((error: unknown) => {
    throw new ExitError(1, escapeForTerminal(`${name}: ${errorText(error)}`));
  });
  const imported = parseImport(bytes, options);
  const { format, notes } = imported;
  if (format !== "list") call.err(`reading ${escapeForTerminal(name)} with --format=${format}\n`);
  printInformation(call, notes);
  return imported;
}

async function readImportDirectory(
  call: Call,
  path: string,
  options: { prefix: Uint8Array; separator: string },
): Promise<Imported> {
  const subject = `${escapeForTerminal(path)} is a directory, so each of its files becomes one value`;
  // A pattern such as config/* may match a directory that the user has not thought of.
  if (call.arguments.length > 1) throw new ExitError(1, `${subject}. Import it separately`);
  const flag = ["format", "encoding", "profile"].find((name) => call.flags.isChanged(name));
  if (flag !== undefined) throw new ExitError(1, `${subject}, and --${flag} does not apply`);
  const { keys, notes } = await readDirectory(path, options).catch((error: unknown) => {
    throw new ExitError(1, escapeForTerminal(`${path}: ${errorText(error)}`));
  });
  for (const note of [subject, ...notes]) call.err(`${note}\n`);
  // The files are records: their names and contents are not read as settings.
  return { name: path, format: "list", keys, omitted: [], notes: [], profiles: [] };
}
