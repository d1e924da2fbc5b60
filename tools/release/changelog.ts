// Names a release's section in the changelog.

/**
 * Gives the section "Unreleased" its version and date. A heading that has both stays as it is.
 * Returns undefined unless exactly one section is for this release.
 */
export function withRelease(changelog: string, version: string, date: string): string | undefined {
  const number = version.replaceAll(".", String.raw`\.`);
  const heading = new RegExp(
    String.raw`^## (?:Unreleased|${number}( \(\d{4}-\d\d-\d\d\))?)$`,
    "gm",
  );
  if (changelog.match(heading)?.length !== 1) return undefined;
  return changelog.replace(heading, (_, dated?: string) => `## ${version}${dated ?? ` (${date})`}`);
}
