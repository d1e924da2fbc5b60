// centre/canaries: starts, follows and stops the canaries of a request. It works with any etcd. The rules
// for what a machine gets are in `settings`, because the machines apply them too, and `delivery` judges them.
export { readCanaryFailures } from "./failures.ts";
export { greenMsOf } from "./hold.ts";
export { type Choice, choose, type Offer, planStart, planStop } from "./plan.ts";
export {
  type Canary,
  canaryOf,
  labelOfSlot,
  pointersMax,
  readPointer,
  readSlots,
  type SlotVerdict,
  type StoredPointer,
  withFailures,
} from "./read.ts";
export type { Doubt, DoubtWait } from "./readiness.ts";
export { type CanaryRun, readCanaries, readRunOf, readRuns, type RequestCanaries } from "./runs.ts";
export {
  type NewVerdict,
  parsePasses,
  parseVerdicts,
  readFailure,
  type Trial,
  verdictsKeyOf,
  verdictsSuffix,
  writeVerdict,
} from "./verdicts.ts";
export { watchCanaries, type WatchResult } from "./watch.ts";
