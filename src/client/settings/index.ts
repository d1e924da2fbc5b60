// client/settings: reads prefixes at one revision, keeps them current, and reports their delivery. `settings` and
// `render` share that work: each gives a `Follower` its own `Destination`. Both get their keys from `readLayers`.
// The commands and the console use the shared part through this file, which is not public.
export { explainDenied } from "./denied.ts";
export { type Destination, Follower } from "./follower.ts";
export { readFailureOf, readLayers } from "./read-layers.ts";
export { revokeIfUnused } from "./record-writer.ts";
export type { RenderResult } from "./schedule.ts";
