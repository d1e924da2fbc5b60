// References between the variables of a .env file. python-dotenv expands them from top to bottom.

interface Variable {
  readonly name: string;
  readonly value: string;
}

/** Returns the names in `${NAME}` and `${NAME:-default}`, the only forms that python-dotenv expands. */
export function referencesIn(value: string): string[] {
  if (!value.includes("${")) return [];
  // Without a closing brace, the search would start again at each `${` and take quadratic time.
  const text = value.slice(0, value.lastIndexOf("}") + 1);
  return [...text.matchAll(/\$\{([^}]*)\}/g)].flatMap(
    ([, inner]) => /^([^:]*)(?::-|$)/.exec(inner!)?.[1] ?? [],
  );
}

interface Visit {
  /** The references that remain to be followed, the next one last. */
  readonly references: string[];
  /** The position of the variable among the waiting ones. */
  readonly position: number;
  /** The position of the first waiting variable that its references lead back to. */
  earliest: number;
}

/**
 * Takes variables that are sorted by name, and moves each before those that refer to it. No order suits
 * a cycle, so its variables stay sorted. This is Tarjan's algorithm for strongly connected components,
 * without recursion, because a chain of references can be longer than the call stack.
 */
export function orderedByReferences<Item extends Variable>(variables: readonly Item[]): Item[] {
  if (!variables.some(({ value }) => value.includes("${"))) return [...variables];
  const unvisited = new Map(variables.map((variable) => [variable.name, variable]));
  const ordered: Item[] = [];
  const waiting: Item[] = [];
  const positions = new Map<string, number>();
  const path: Visit[] = [];
  const enter = (name: string): void => {
    const variable = unvisited.get(name);
    if (variable === undefined) return;
    const position = waiting.push(variable) - 1;
    unvisited.delete(name);
    positions.set(name, position);
    const references = referencesIn(variable.value).toReversed();
    path.push({ references, position, earliest: position });
  };
  const leave = ({ position, earliest }: Visit): void => {
    const parent = path.at(-1);
    if (parent !== undefined) parent.earliest = Math.min(parent.earliest, earliest);
    if (earliest < position) return;
    for (const variable of waiting.splice(position).sort((a, b) => (a.name < b.name ? -1 : 1))) {
      positions.delete(variable.name);
      ordered.push(variable);
    }
  };
  for (const { name } of variables) {
    enter(name);
    for (let visit = path.at(-1); visit !== undefined; visit = path.at(-1)) {
      const reference = visit.references.pop();
      if (reference === undefined) {
        leave(path.pop()!);
        continue;
      }
      visit.earliest = Math.min(visit.earliest, positions.get(reference) ?? Infinity);
      enter(reference);
    }
  }
  return ordered;
}
