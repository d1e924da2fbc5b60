// npm run test:gate: the part of the long tier that a release must pass, with a fixed seed.
// It has the options of the long tier, which docs/internals/testing.md describes.
import { gateStages } from "./gate-stages.ts";
import { runRecordedTier } from "./recorded-tier.ts";

/** Never change this to get past a failure. The nightly workflow is what tries other seeds. */
const seed = 20270101;

await runRecordedTier({
  stages: gateStages,
  record: ".cache/gate.jsonl",
  jobs: 2,
  chooseSeed: () => seed,
});
