// Ports for files outside the data directory that a serving member uses. Such a file may be on a
// network volume, where any call can hang, so none of these calls runs on the member's thread.
import { type Disk, readWholeFile } from "./disk.ts";

/** A file of lines, and its rotated copies. Make one call at a time. */
export interface LineFiles {
  /** Undefined when nothing has that name. */
  sizeOf(path: string): Promise<number | undefined>;
  /**
   * Creates the file and its folders if they are missing, for their owner only. It first ends a line
   * that a crash or a full disk has cut short. It refuses a pipe or a terminal.
   */
  appendLines(path: string, text: string): Promise<void>;
  rename(from: string, to: string): Promise<void>;
  sync(path: string): Promise<void>;
  /** Frees what the calls needed, until the next one. */
  release(): void;
}

/** Reads a file of settings. It rejects if the file does not respond. */
export type ReadSettings = (path: string) => Promise<string>;

export const settingsBytesMax = 1024 * 1024;

export function settingsText(bytes: Uint8Array, path: string): string {
  if (bytes.length > settingsBytesMax) throw new Error(`${path} is larger than 1 MiB`);
  return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
}

/** For a start, which serves nobody yet, and cannot continue without the file. */
export function readSettingsNow(disk: Disk, path: string): string {
  if ((disk.stat(path)?.size ?? 0) > settingsBytesMax)
    throw new Error(`${path} is larger than 1 MiB`);
  return settingsText(readWholeFile(disk, path), path);
}
