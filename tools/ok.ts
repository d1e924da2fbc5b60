// npm run ok: the fast inner loop.
import { conclude, fastStages, runStages } from "./stages.ts";

const stages = fastStages();
conclude(stages.length, await runStages(stages));
