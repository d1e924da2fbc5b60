// npm test: the checks of the source, and then the quick tests that need only Node.
// `npm test -- WORD…` runs only the test files whose path has one of the words, including slow ones.
// `--no-checks` is for CI, which has run the checks already.
import { parseArgs } from "node:util";
import { quickChecks, runAfterChecks } from "./checks.ts";
import { conclude } from "./stages.ts";
import { basicStages, basicTests, isSlow, selected } from "./test-files.ts";

const { values: flags, positionals: words } = parseArgs({
  allowPositionals: true,
  options: { "no-checks": { type: "boolean" } },
});
const isWhole = words.length === 0;
const files = isWhole
  ? basicTests().filter((file) => !isSlow(file))
  : selected(basicTests(), words);
const first = isWhole && flags["no-checks"] !== true ? quickChecks : [];
conclude(await runAfterChecks(first, basicStages(files)));
