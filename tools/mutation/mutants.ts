// Lists the mutants of source files with Stryker's instrumenter.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { npmTool } from "../../test/npm-tool.ts";

export interface Mutant {
  readonly file: string;
  readonly line: number;
  readonly offset: number;
  readonly original: string;
  readonly replacement: string;
}

/** Lines and columns count from 0. */
interface Position {
  readonly line: number;
  readonly column: number;
}

interface StrykerMutant {
  readonly fileName: string;
  readonly mutatorName: string;
  readonly replacement: string;
  readonly location: { readonly start: Position; readonly end: Position };
}

interface Stryker {
  readonly Instrumenter: new (logger: object) => {
    instrument(files: object[], options: object): Promise<{ mutants: StrykerMutant[] }>;
  };
}

/** Most mutants of strings and objects change a message, or do not pass the type check. */
const leftOut = new Set(["StringLiteral", "ObjectLiteral", "ArrayDeclaration"]);

export async function mutantsOf(files: readonly string[]): Promise<Mutant[]> {
  const entry = join(npmTool("@stryker-mutator/instrumenter", "10.0.0"), "dist/src/index.js");
  const { Instrumenter } = (await import(pathToFileURL(entry).href)) as Stryker;
  const sources = new Map(files.map((name) => [name, readFileSync(name, "utf8")]));
  const silent = new Proxy({}, { get: () => () => false });
  const { mutants } = await new Instrumenter(silent).instrument(
    [...sources].map(([name, content]) => ({ name, content, mutate: true })),
    { plugins: null, excludedMutations: [], ignorers: [] },
  );
  return mutants
    .filter(({ mutatorName }) => !leftOut.has(mutatorName))
    .map(({ fileName: file, mutatorName, replacement, location: { start, end } }) => {
      const source = sources.get(file)!;
      const offsetOf = ({ line, column }: Position): number =>
        source.split("\n", line).reduce((sum, { length }) => sum + length + 1, column);
      const offset = offsetOf(start);
      return {
        file,
        line: start.line + 1,
        offset,
        original: source.slice(offset, offsetOf(end)),
        // The new operator may bind less tightly than the old one.
        replacement: mutatorName === "LogicalOperator" ? `(${replacement})` : replacement,
      };
    });
}
