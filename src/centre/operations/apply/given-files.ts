// Combines the files of one run into the settings that they give.
import { isAbsolute, posix } from "node:path";
import { latin1FromBytes } from "../../../base/index.ts";
import { settingKeysOf } from "../../../settings/index.ts";
import type { FileKey, SourceFile } from "../../review/index.ts";
import { combineFiles, hasSettings, type Imported, type Note } from "../../transfer/index.ts";
import { escapeBytes, textOf } from "../../values/index.ts";
import { RefusedWrite } from "../../writes/index.ts";
import type { ApplyTarget } from "./target.ts";

export interface GivenFile {
  /** From the working directory, with slashes. Undefined for standard input and pipes, whose names say nothing. */
  readonly path: string | undefined;
  readonly imported: Imported;
  /** It is stored whole, as the value of its only key. */
  readonly isWhole?: boolean;
}

/** A file outside the working directory has only its base name, because its folder is often a temporary one. */
function fileNameOf({ path }: GivenFile): string {
  if (path === undefined) return "-";
  return path.startsWith("../") || isAbsolute(path) ? posix.basename(path) : `./${path}`;
}

function contentOf({ imported, isWhole }: GivenFile): SourceFile["content"] {
  if (isWhole === true) return "whole";
  if (imported.isEmpty === true) return "empty";
  // A file whose settings all belong to other profiles does not say that it has none.
  return imported.keys.length + imported.profiles.length === 0 ? "none" : "settings";
}

export const sourceOf = (file: GivenFile): SourceFile => ({
  name: fileNameOf(file),
  keys: file.imported.keys,
  content: contentOf(file),
});

function checkNoFileKey({ imported }: GivenFile, { prefix, application }: ApplyTarget): void {
  if (!hasSettings(imported)) return;
  const prefixBytes = Buffer.byteLength(prefix);
  const clash = imported.keys.find(({ key }) =>
    application.definition.files.includes(textOf(key.subarray(prefixBytes)) ?? ""),
  );
  if (clash !== undefined)
    throw new RefusedWrite(
      `the setting in ${clash.origin} would replace the whole file ${escapeBytes(clash.key)}. Rename the setting`,
    );
}

/** @throws RefusedWrite if a setting has the very key of a whole file. */
export function settingsOfFiles(
  files: readonly GivenFile[],
  target: ApplyTarget,
  profiles: readonly string[],
): { readonly keys: FileKey[]; readonly notes: readonly Note[] } {
  for (const file of files) checkNoFileKey(file, target);
  const combined = combineFiles(
    files.map(({ imported }) => imported),
    {
      prefix: Buffer.from(target.prefix),
      separator: target.application.definition.separator,
      profiles,
      asWritten: false,
    },
  );
  // Combining may give a key another spelling, but it keeps the value itself.
  const fileNames = new Map<Uint8Array | undefined, string>();
  for (const file of files) {
    const name = fileNameOf(file);
    for (const { value } of file.imported.keys) fileNames.set(value, name);
  }
  // The last value of a key counts. An export may also have marks, folders and keys of running processes.
  const last = new Map(combined.keys.map((each) => [latin1FromBytes(each.key), each]));
  const stored = [...last.values()].flatMap(({ value, lease, ...rest }) =>
    value === undefined || lease ? [] : [{ ...rest, value, file: fileNames.get(value)! }],
  );
  return { keys: settingKeysOf(stored), notes: combined.notes };
}
