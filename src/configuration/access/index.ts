// configuration/access: gives access by application, environment and role, with ordinary etcd roles. A role never
// follows a definition by itself, because whoever edits one could name another team's prefix. The functions here
// only plan steps, which root sees and confirms before `runAccessStep` makes them.
export { type Accounts, readAccounts, readAccountsIfRoot } from "./accounts.ts";
export { chooseRoles, type RoleChoice, roleKinds } from "./choice.ts";
export { type Declared, runPrefixOf, sharedPrefixesOf } from "./grants.ts";
export { type MembershipPlan, planMembership } from "./membership.ts";
export {
  type AccessState,
  accountsAfter,
  differingRoles,
  type RoleDifference,
  scopeOf,
  stepsOf,
} from "./plan.ts";
export { readAccessState } from "./state.ts";
export { type AccessStep, accessStepText, runAccessStep } from "./steps.ts";
export { accessOf, type Holder, machineUsersOf, type PrefixAccess } from "./who-may.ts";
