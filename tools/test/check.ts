// npm run check: the checks of the source and the unit tests.
import { checks } from "./checks.ts";
import { conclude, runStages } from "./stages.ts";
import { basicStages, unitTests } from "./test-files.ts";

conclude(await runStages([...checks, ...basicStages(unitTests())]));
