// client/settings: reads prefixes at one revision, keeps them current, and reports their delivery. `settings` and
// `render` share that work: each gives a `Follower` its own `Destination`. Both get their keys from `readKeys`, or
// through a `CanaryMember`. The commands and the console use the shared part through this file, which is not public.
export { CanaryMember, type CanaryRead, type CanaryReceiver } from "./canary-member.ts";
export { explainDenied } from "./denied.ts";
export { type Destination, Follower } from "./follower.ts";
export type { DeliveryProgress } from "./progress.ts";
export { layersOf, readFailureOf, readKeys, readLayers } from "./read-layers.ts";
export { revokeIfUnused } from "./record-writer.ts";
export type { RenderResult } from "./schedule.ts";
