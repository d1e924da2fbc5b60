// server/load: shares the main thread's time, and the room in the log, among a member's clients
// (docs/internals/scheduling.md). A handler writes its work as a job, and the scheduler decides when each step runs.
export { anonymousUsage } from "./gate.ts";
export { LoginQueue } from "./login-queue.ts";
export { Scheduler, stepMs } from "./scheduler.ts";
export type { Job, Suspension } from "./task.ts";
