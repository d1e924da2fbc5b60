// centre/writes: writes changes without overwriting a concurrent one. `commit` writes a change that must not be
// split. `applyPlan` may split one, and reports what is done and what remains.
export { type ApplyOptions, applyPlan } from "./apply-plan.ts";
export {
  commit,
  type RecordWrite,
  tryCommit,
  type Transaction,
  type Write,
  writeOf,
} from "./guarded-write.ts";
export { checkLimits } from "./limits.ts";
export { changedKeysError, whyTooLarge } from "./refusals.ts";
export { RefusedWrite } from "./refused-write.ts";
