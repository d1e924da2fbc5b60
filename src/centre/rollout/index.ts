// configuration/rollout: gives a change to the running programs of an environment, one at a time. `next.ts` has the
// rules and their invariants, and each machine runs them in a `Rollout`. Machines coordinate only through the keys of
// `Turns`, so it works with any etcd. The program and the clock are passed in. No machine ever changes a stored value.
export { differs, holdAmong, sourcesOfRead, type Target, targetOfRead } from "./attempts.ts";
export { patchStateIn, type StateOfPatch } from "./patch-state.ts";
export type { DeliveryFailure, Health, Program, SavedName } from "./program.ts";
export { Rollout } from "./rollout.ts";
export type { Config as RolloutConfig } from "./state.ts";
export { ClusterTurns, LocalTurns, OptionalTurns, readAttempts, type Turns } from "./turns.ts";
