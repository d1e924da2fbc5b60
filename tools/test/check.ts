// npm run check: all checks of the source, and then all unit tests. `--static` leaves out the tests.
import { parseArgs } from "node:util";
import { checks, runAfterChecks } from "./checks.ts";
import { conclude } from "./stages.ts";
import { basicStages, unitTests } from "./test-files.ts";

const { values: flags } = parseArgs({ options: { static: { type: "boolean" } } });
conclude(await runAfterChecks(checks, flags.static ? [] : basicStages(unitTests())));
