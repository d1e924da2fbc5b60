// client/settings: reads prefixes at one revision, keeps them current, and reports their delivery. The commands
// and the console use it through this file, which is not public.
export { explainDenied } from "./denied.ts";
export { type Destination, Follower } from "./follower.ts";
export { readFailureOf, readLayers } from "./read-layers.ts";
export { revokeIfUnused } from "./record-writer.ts";
export type { RenderResult } from "./schedule.ts";
