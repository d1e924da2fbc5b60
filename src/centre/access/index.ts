// centre/access: gives access by application, environment and role, with ordinary etcd roles. A role never
// follows a definition by itself, because whoever edits one could name another team's prefix. The functions here
// only plan steps, which root sees and confirms before `runAccessStep` makes them.
export { type Accounts, holdersOf, readAccounts, readAccountsIfRoot } from "./accounts.ts";
export { roleKinds } from "./choice.ts";
export { definitionGrantOf } from "./grants.ts";
export {
  type Membership,
  type MembershipPlan,
  planMembership,
  planRoleUpdate,
} from "./membership.ts";
export {
  accountsAfter,
  differingRoles,
  newlyShared,
  type RoleDifference,
  refusalsOf,
  scopeOf,
  stepsOf,
  withoutRevived,
} from "./plan.ts";
export { type AccessStep, accessStepText, runAccessStep } from "./steps.ts";
export { type Holder, machineUsersOf, prefixHoldersOf } from "./who-may.ts";
export { readAccessOverview, readDifferingRoles } from "./overview.ts";
export { roleNameOf } from "./role-names.ts";
