// centre/delivery: which machines have an environment's settings, a change or a canary. Each process keeps
// one status, `Fleet` reads them with the keys that they are about, and the pure `judge` decides. It works with any
// etcd. A status is stored text that anybody with the permission may have written, so it is checked before it is used.
export { Fleet, type FleetOptions } from "./fleet.ts";
export { type Trouble, readTroubles } from "./troubles.ts";
export { baselineOf, countAtStart } from "./canary-exits.ts";
export type { Question } from "./judge.ts";
export { slotOfProcess } from "./members.ts";
export {
  isDown,
  isHeldBack,
  type MachineRow,
  nameOrder,
  namesOf,
  type Verdict,
  verdictLines,
} from "./verdict.ts";
export {
  polled,
  waitForMachines,
  type WaitOptions,
  type WaitQuestion,
  type WaitResult,
} from "./wait.ts";
export { type DeliveredChange, isPickedBy } from "./states.ts";
