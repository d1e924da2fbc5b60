// npm test: the checks of the source, and the quick tests that need only Node.
// `npm test -- WORD…` runs only the test files whose path has one of the words, including slow ones.
import { checks } from "./checks.ts";
import { conclude, runStages } from "./stages.ts";
import { basicStages, basicTests, isSlow, selected } from "./test-files.ts";

const words = process.argv.slice(2);
const stages =
  words.length === 0
    ? [...checks, ...basicStages(basicTests().filter((file) => !isSlow(file)))]
    : basicStages(selected(basicTests(), words));
conclude(await runStages(stages));
