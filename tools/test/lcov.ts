// Reads the LCOV reports of node:test.

/** Returns the lines of each file that ran in any of the reports. */
export function linesRun(reports: readonly string[]): Map<string, Set<number>> {
  const byFile = new Map<string, Set<number>>();
  for (const record of reports.flatMap((report) => report.split(/^SF:/m).slice(1))) {
    const file = record.slice(0, record.indexOf("\n")).replaceAll("\\", "/");
    const lines = byFile.get(file) ?? new Set();
    for (const [, line] of record.matchAll(/^DA:(\d+),[1-9]/gm)) lines.add(Number(line));
    byFile.set(file, lines);
  }
  return byFile;
}

/** Node counts comments, blank lines and lone brackets as run. Returns the numbers of the other lines. */
export const codeLines = (source: string): number[] =>
  source
    .split("\n")
    .flatMap((line, at) => (/\w/.test(line) && !/^\s*(\/[/*]|\* )/.test(line) ? [at + 1] : []));
