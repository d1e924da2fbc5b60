// Finds the static imports of source files, and import cycles.
import { dirname, join } from "node:path/posix";

export interface Import {
  readonly file: string;
  /** A path from the repository's root, or the name of a package. */
  readonly target: string;
  readonly isLocal: boolean;
  readonly isTypeOnly: boolean;
}

const importLine = /^(?:import|export)\s+(type\s+)?(?:[\w$*{},\s]+?\s+from\s+)?"([^"]+)"/gm;

export function importsOf(file: string, source: string): Import[] {
  return [...source.matchAll(importLine)].map(([, type, name = ""]) => {
    const isLocal = name.startsWith(".");
    const target = isLocal ? join(dirname(file), name) : name;
    return { file, target, isLocal, isTypeOnly: type !== undefined };
  });
}

/** Returns cycles as paths that end where they begin. The list is empty only if there is no cycle. */
export function cyclesIn(edges: readonly Pick<Import, "file" | "target">[]): string[][] {
  const outgoing = Map.groupBy(edges, ({ file }) => file);
  const cycles: string[][] = [];
  const visited = new Set<string>();
  const visit = (file: string, path: readonly string[]): void => {
    if (path.includes(file)) cycles.push([...path.slice(path.indexOf(file)), file]);
    if (visited.has(file)) return;
    visited.add(file);
    for (const { target } of outgoing.get(file) ?? []) visit(target, [...path, file]);
  };
  for (const file of outgoing.keys()) visit(file, []);
  return cycles;
}
