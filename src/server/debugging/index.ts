// server/debugging: pprof's profiles and gofail's failpoints. They are loaded only when they are used.
export { type Failpoints, loadFailpoints } from "./failpoints.ts";
export type { MemberHold } from "./member-hold.ts";
export { withProfiles } from "./pprof/index.ts";
export {
  profileSecondsMax,
  requestProfile,
  serveProfileRequests,
} from "./pprof/profile-request.ts";
