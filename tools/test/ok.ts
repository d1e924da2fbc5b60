// npm run ok: the checks of the source and the unit tests. It needs no Go.
import { availableParallelism } from "node:os";
import { checks } from "./checks.ts";
import { conclude, runStages } from "./stages.ts";
import { testFile, unitTests } from "./test-files.ts";
import { longestFirst, recordTimes } from "./times.ts";

// The checks fail most often, so they run first. One more lane than cores covers the tests that wait.
const stages = [...checks, ...longestFirst(unitTests().map((file) => testFile(file)))];
const outcomes = await runStages(stages, availableParallelism() + 1);
recordTimes(outcomes);
conclude(outcomes);
