// Compares etcd's versions down to the patch release.

/** For each minor version concerned, the first patch release with some change, or "none". */
export type FirstPatches = Readonly<Record<string, number | "none">>;

/** Splits "3.5.16" into "3.5" and 16. A release candidate counts as patch -1. */
export function partsOf(version: string): { minor: string; patch: number } {
  const [, minor = "", patch = "0", candidate] =
    /^(\d+\.\d+)\.(\d+)(-(?:alpha|beta|rc))?/.exec(version) ?? [];
  return { minor, patch: candidate === undefined ? Number(patch) : -1 };
}

/** True if `version` is of a minor version in `patches`, and older than its entry there. */
export function isBefore(version: string, patches: FirstPatches): boolean {
  const { minor, patch } = partsOf(version);
  const first = patches[minor];
  return first === "none" || (first !== undefined && patch < first);
}
