// server/extensions/load: divides the main thread's time and the capacity of the Raft log fairly among a
// member's clients (docs/internals/scheduling.md). A handler writes its work as a job, which is a
// generator of short steps, and the scheduler decides when each step runs.
export { anonymousUsage } from "./gate.ts";
export { LoginQueue } from "./login-queue.ts";
export { Scheduler, stepMs } from "./scheduler.ts";
export type { Job, Suspension } from "./task.ts";
