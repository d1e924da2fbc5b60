import { accessSync, constants, readdirSync } from "node:fs";
import { join } from "node:path";

/** Where compiled code is kept: below the package's `root` if that is writable, else in the user's cache. */
export function cacheFolder(root: string, environment: NodeJS.ProcessEnv): string | undefined {
  const { NODE_COMPILE_CACHE: chosen, XDG_CACHE_HOME, LOCALAPPDATA, HOME: home } = environment;
  if (chosen) return chosen;
  if (isWritable(root)) return join(root, ".cache", "compile");
  const userCache = XDG_CACHE_HOME || LOCALAPPDATA;
  if (userCache) return join(userCache, "quorate");
  return home && !mayBeDataDirectory(home) ? join(home, ".cache", "quorate") : undefined;
}

function isWritable(folder: string): boolean {
  try {
    accessSync(folder, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** A service user's home is often the data directory, and a restore needs that to be empty. */
function mayBeDataDirectory(home: string): boolean {
  try {
    return readdirSync(home).every((name) => /^(member|lost\+found$)/.test(name));
  } catch {
    return true;
  }
}
