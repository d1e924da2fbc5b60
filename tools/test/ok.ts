// npm run ok: the checks of the source and the unit tests. It needs no Go.
import { checks } from "./checks.ts";
import { conclude, runStages } from "./stages.ts";
import { nodeTest, unitTests } from "./test-files.ts";

const failed = await Promise.all([
  runStages(checks),
  runStages([nodeTest("unit tests", unitTests())]),
]);
conclude(checks.length + 1, failed.flat());
