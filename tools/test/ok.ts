// npm run ok: the checks of the source and the unit tests. It needs no Go.
import { checks } from "./checks.ts";
import { runOnAllCores } from "./cores.ts";
import { conclude } from "./stages.ts";
import { testStages, unitTests } from "./test-files.ts";
import { longestFirst, recordTimes } from "./times.ts";

// The checks fail most often, so they run first.
const stages = [...checks, ...longestFirst(testStages(unitTests()))];
const outcomes = await runOnAllCores(stages);
recordTimes(outcomes);
conclude(outcomes);
