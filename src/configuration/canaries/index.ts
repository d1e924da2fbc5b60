// configuration/canaries: starts and stops canaries, and judges them from the machines' reports. It works with
// any etcd. The rules for what a machine gets are in `settings`, because the machines apply them too.
export { CanaryPatches } from "./canary-patches.ts";
export { type Holder, holdersOf } from "./holders.ts";
export {
  type CanaryMachine,
  type CanaryRenderer,
  countUnchanged,
  groupsOf,
  machinesOf,
} from "./judge.ts";
export { planStart, planStop } from "./plan.ts";
export { type Canary, canaryOf, readPointer, readPointers, type StoredPointer } from "./read.ts";
