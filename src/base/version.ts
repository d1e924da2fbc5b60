export interface Version {
  readonly major: number;
  readonly minor: number;
  readonly patch: number;
}

/** Parses `3.7.3` or `3.7.0-rc.1`, ignoring the suffix. Returns undefined for other text. */
export function parseVersion(text: string): Version | undefined {
  const [, major, minor, patch] = /^(\d+)\.(\d+)\.(\d+)(?:[-+].*)?$/.exec(text) ?? [];
  if (patch === undefined) return undefined;
  return { major: Number(major), minor: Number(minor), patch: Number(patch) };
}
