// Loads the addon with the system calls that Node lacks (addon/addon.c).
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { getSystemErrorName } from "node:util";
import { errorText } from "../../../base/index.ts";

/** A negative result is a libuv error number. */
export interface Addon {
  lockFile(descriptor: number, isExclusive: 0 | 1): number;
  // Only on Linux.
  lockRecords(descriptor: number): number;
  sendDatagram(address: Buffer, message: Buffer): number;
  readCached(
    descriptor: number,
    target: Uint8Array,
    start: number,
    length: number,
    position: number,
  ): number;
  willNeed(descriptor: number, position: number, length: number): number;
  duplicate(descriptor: number): number;
  trimMalloc(): number;
  // Only on Windows.
  createMutex(name: Buffer): number;
  closeHandle(handle: number): number;
}

let loaded: Addon | Error | undefined;

/** Returns an error if there is no binary for this machine, or if Node may not load it. */
export const loadAddon = (): Addon | Error => (loaded ??= open());

/** Returns undefined on other systems, and where the addon does not load. */
export function linuxAddon(): Addon | undefined {
  const addon = process.platform === "linux" ? loadAddon() : undefined;
  return addon instanceof Error ? undefined : addon;
}

function open(): Addon | Error {
  const module = { exports: {} };
  try {
    const folder = fileURLToPath(new URL("addon", import.meta.url));
    process.dlopen(module, join(folder, `${process.platform}-${process.arch}.node`));
    return module.exports as Addon;
  } catch (error) {
    return new Error(`the addon did not load: ${errorText(error)}`, { cause: error });
  }
}

/** Turns an addon function's result into an errno name such as "EAGAIN". Success is undefined. */
export const errorCodeOf = (result: number): string | undefined =>
  result >= 0 ? undefined : getSystemErrorName(result);

/** Gives memory that malloc holds free back to the system. It does something only with glibc. */
export const trimMalloc = (): void => void linuxAddon()?.trimMalloc();

/** Returns another descriptor of the same file, or a negative number. It works only on Linux. */
export const duplicateDescriptor = (descriptor: number): number =>
  linuxAddon()?.duplicate(descriptor) ?? -1;
