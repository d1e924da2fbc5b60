// npm test: the checks of the source, and the tests that need only Node.
// `npm test -- WORD…` runs only the test files whose path has one of the words.
import { checks } from "./checks.ts";
import { conclude, runStages } from "./stages.ts";
import { basicStages, basicTests, selected } from "./test-files.ts";

const words = process.argv.slice(2);
const tests = basicStages(selected(basicTests(), words));
conclude(await runStages(words.length === 0 ? [...checks, ...tests] : tests));
