// server/extensions/space: gives space back without an operator. It compacts and defragments a database
// that nears its quota, and disarms NOSPACE once there is room again (docs/capacity.md).
export { defragmentNearQuota, recoverSpace } from "./space-recovery.ts";
export { watchSpace } from "./space-watch.ts";
