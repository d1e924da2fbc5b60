// Chooses the tests for `npm run test:changed`.
import { basename, dirname } from "node:path/posix";
import { usedByAll } from "./code.ts";
import type { InputFinder, Inputs } from "./inputs.ts";

export interface Selection {
  /** The nearest first. */
  readonly tests: readonly string[];
  /** The other tests of CI that use a changed file. */
  readonly further: readonly string[];
  /** The changed source files that no selected test uses. */
  readonly untested: readonly string[];
}

const isUnitTest = (file: string): boolean => !file.startsWith("test/");
/** What the product or its simulator is made of. */
const isSource = (file: string): boolean =>
  /^(src|sim|bin|deploy|proto)\//.test(file) && !/\.(d\.ts|md)$/.test(file);
const stemOf = (file: string): string => basename(file).split(".")[0]!;
const wordsOf = (file: string): string[] => file.replace(/\..*/, "").split(/[/-]/).slice(1);

/** Returns the tests whose paths share the most words with the file's. Its own name counts double. */
function nearest(file: string, tests: readonly string[]): string[] {
  const words = [...wordsOf(file), stemOf(file)].filter((word) => word !== "index");
  const scores = tests.map((test) => {
    const own = [...wordsOf(test), stemOf(test)];
    return words.filter((word) => own.includes(word)).length;
  });
  const best = Math.max(1, ...scores);
  return tests.filter((_test, at) => scores[at] === best);
}

/** A name such as `times` occurs in several modules, so the nearest tests of the file's own count too. */
function nearestOfAll(file: string, tests: readonly string[]): string[] {
  const module = wordsOf(file)[0]!;
  const ofModule = tests.filter((test) => wordsOf(test).includes(module));
  return [...nearest(file, tests), ...nearest(file, ofModule)];
}

/**
 * Selects the unit tests that use a changed file. If none of them lies in that file's folder, as for a
 * command, it adds the nearest tests of test/ that use it. `takesAll` adds all of those.
 */
export function selectTests(
  changed: readonly string[],
  finder: InputFinder,
  takesAll: boolean,
): Selection {
  const { tree } = finder;
  const candidates = tree.files
    .filter((file) => file.endsWith(".test.ts"))
    .filter((file) => !file.startsWith("test/long/") || changed.includes(file))
    .map((test) => ({ test, ...finder.inputsOf(test) }));
  const chosen = new Set(changed.filter((file) => candidates.some(({ test }) => test === file)));
  const users = new Set(changed.length > 0 ? candidates.filter((one) => !one.isComplete) : []);
  const untested: string[] = [];
  // A test that searches all sources says nothing about what one of them does.
  const sources = tree.files.filter(
    (file) => file.startsWith("src/") && !file.endsWith(".test.ts"),
  );
  const isSpecific = ({ files }: Inputs): boolean => !sources.every((file) => files.has(file));
  for (const file of changed) {
    const using = candidates.filter(({ files }) => files.has(file) || usedByAll.test(file));
    for (const one of using) users.add(one);
    const tests = using.filter(isSpecific).map(({ test }) => test);
    const { unit = [], other = [] } = Object.groupBy(tests, (one) =>
      isUnitTest(one) ? "unit" : "other",
    );
    const hasOwn = unit.some((test) => dirname(test) === dirname(file));
    const some = [...unit, ...(hasOwn ? [] : nearestOfAll(file, other))];
    for (const test of some) chosen.add(test);
    const isUsed = (takesAll ? tests : some).length > 0;
    if (!isUsed && isSource(file) && tree.files.includes(file)) untested.push(file);
  }
  const further = [...users].map(({ test }) => test).filter((test) => !chosen.has(test));
  const rank = (test: string): number => {
    const beside = changed.filter((file) => dirname(file) === dirname(test));
    if (beside.some((file) => stemOf(file) === stemOf(test))) return 0;
    return beside.length > 0 || !isUnitTest(test) ? 1 : 2;
  };
  const tests = [...chosen].toSorted((a, b) => rank(a) - rank(b));
  return takesAll
    ? { tests: [...tests, ...further], further: [], untested }
    : { tests, further, untested };
}
