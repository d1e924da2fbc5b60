// server/debugging: pprof's pages and gofail's failpoints. They are loaded only when enabled.
export { type Failpoints, loadFailpoints } from "./failpoints.ts";
export type { MemberHold } from "./member-hold.ts";
export { withProfiles } from "./pprof/index.ts";
