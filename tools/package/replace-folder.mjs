import { existsSync, renameSync, rmSync } from "node:fs";

/** Moves the folder `made` to `target`. Of several builds that do so at once, the last one wins. */
export function replaceFolder(target, made) {
  const setAside = [];
  // Windows answers EPERM where the target exists, and for real refusals too.
  const inTheWay = () => ["ENOTEMPTY", "EEXIST", ...(existsSync(target) ? ["EPERM"] : [])];
  while (!tryRename(made, target, inTheWay())) {
    setAside.push(`${made}-old${setAside.length}`);
    tryRename(target, setAside.at(-1), ["ENOENT"]);
  }
  for (const old of setAside) rmSync(old, { recursive: true, force: true });
}

function tryRename(from, to, expectedCodes) {
  try {
    renameSync(from, to);
    return true;
  } catch (error) {
    if (expectedCodes.includes(error.code)) return false;
    throw error;
  }
}
