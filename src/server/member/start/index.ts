// server/member/start: derives a cluster's first members from flags, for offline tools. Ids and error
// texts match those of a starting member. Servers import server/member instead.
export {
  checkAdvertised,
  type InitialMembers,
  initialMembers,
  parseInitialCluster,
} from "./initial-cluster.ts";
export type { ResolveHost } from "./same-urls.ts";
