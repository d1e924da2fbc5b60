// Lets a single render tell the file's watcher that the content has passed its check. A check that
// compares the new file with the old one cannot pass a second time. No problem with this record stops
// a render, because without it the watcher only checks again.
import { access, rm } from "node:fs/promises";
import type { Call } from "../../../io/command-line/index.ts";
import { digestOf, readRegularFile, recordBytesMax, recordPathOf } from "./reload-record.ts";
import { writePrivateFile } from "./replace-file.ts";

interface Checked {
  /** The output's path, after following symbolic links. */
  readonly output: string;
  /** The digest of the content. */
  readonly digest: string;
}

const lineOf = ({ flags }: Call, digest: string): string =>
  `${digest} ${digestOf(flags.string("check"))}\n`;

/** Writes nothing unless a watcher keeps a record of its reloads for this file. */
export async function recordPassedCheck(call: Call, { output, digest }: Checked): Promise<void> {
  try {
    await access(await recordPathOf(call, output, "reloaded"));
    await writePrivateFile(await recordPathOf(call, output, "checked"), lineOf(call, digest));
  } catch {
    // See the top of this file.
  }
}

/** Returns true if this content has passed this check command. The record is used only once. */
export async function takePassedCheck(call: Call, { output, digest }: Checked): Promise<boolean> {
  try {
    const path = await recordPathOf(call, output, "checked");
    const line = String(await readRegularFile(path, recordBytesMax));
    await rm(path);
    return line === lineOf(call, digest);
  } catch {
    return false;
  }
}
