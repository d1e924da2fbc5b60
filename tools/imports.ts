// Finds the imports of source files, and import cycles.
import { dirname, join } from "node:path/posix";
import { parseSync } from "rolldown/utils";

export interface Import {
  readonly file: string;
  /** A path from the repository's root, or the name of a package. */
  readonly target: string;
  readonly isLocal: boolean;
  readonly isTypeOnly: boolean;
  /** An `import()`, which loads its target only when that line runs. */
  readonly isDynamic: boolean;
  /** The values that an `import { … }` takes. Other forms have none, and may use every export. */
  readonly names: readonly string[];
}

/** An `import()` of a computed name is left out. Throws if the source has a syntax error. */
export function importsOf(file: string, source: string): Import[] {
  const { module, errors } = parseSync(file, source);
  if (errors[0] !== undefined) throw new Error(`cannot parse ${file}: ${errors[0].message}`);
  const importOf = (name: string, isTypeOnly: boolean, isDynamic: boolean): Import => {
    const isLocal = name.startsWith(".");
    const target = isLocal ? join(dirname(file), name) : name;
    return { file, target, isLocal, isTypeOnly, isDynamic, names: [] };
  };
  const statements = [
    ...module.staticImports.map(({ start, moduleRequest, entries }) => {
      const names = entries.filter(({ isType }) => !isType).map((one) => one.importName.name);
      return { start, moduleRequest, names: names.every((name) => name !== null) ? names : [] };
    }),
    ...module.staticExports.map(({ start, entries }) => ({ ...entries[0], start, names: [] })),
  ];
  const statics = statements.flatMap(({ start, moduleRequest, names }) => {
    if (!moduleRequest) return [];
    // `import { type A }` still loads its module, so the statement's own keyword decides.
    const isTypeOnly = /^\w+\s+type\s/.test(source.slice(start, moduleRequest.start));
    return [{ ...importOf(moduleRequest.value, isTypeOnly, false), names }];
  });
  const dynamics = module.dynamicImports.flatMap(({ moduleRequest: { start, end } }) => {
    const name = /^["'`]([^"'`$]+)["'`]$/.exec(source.slice(start, end))?.[1];
    return name === undefined ? [] : [importOf(name, false, true)];
  });
  return [...statics, ...dynamics];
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
