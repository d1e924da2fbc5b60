// How a member without a log gets its cluster: it bootstraps a new one, or joins one that exists.
import type { Id64 } from "../../../base/index.ts";
import type { Member } from "../../../core/membership/index.ts";
import type { InitialMembers } from "../../../io/initial-cluster/index.ts";

export interface JoinedCluster {
  readonly members: readonly Member[];
  readonly local: Member;
  readonly clusterId: Id64;
  readonly remotes: readonly Member[];
}

export interface ClusterOrigin {
  readonly initialClusterState: "new" | "existing";
  /** The cluster being joined. Without it, `initialClusterState` must be "new". */
  readonly joined?: JoinedCluster | undefined;
  /** The initial members, if their IDs are not derived from `initialCluster`. */
  readonly initial?: InitialMembers | undefined;
}
