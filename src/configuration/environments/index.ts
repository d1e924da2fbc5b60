// configuration/environments: compares two prefixes, such as `staging/` and `prod/`, and promotes keys from one
// to the other in a single guarded transaction.
export { type Environments, type KeyComparison, compareEnvironments } from "./compare.ts";
export { applyPromotion, changeOf, planPromotion } from "./promote.ts";
