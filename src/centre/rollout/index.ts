// configuration/rollout: gives a change to the running programs of an environment, one at a time. Each machine runs
// a `Rollout`, and they coordinate only through the keys of `Turns`, so it works with any etcd. The program and the
// clock are passed in. No machine ever changes a stored value.
export { nameOfCanary, sourcesOfRead, type Target, targetOfRead } from "./attempts.ts";
export { patchStateIn, type StateOfPatch } from "./patch-state.ts";
export type { DeliveryFailure, Health, Program, SavedName } from "./program.ts";
export { Rollout } from "./rollout.ts";
export { ClusterTurns, LocalTurns, readAttempts, type Turns } from "./turns.ts";
