// io/initial-cluster: derives a cluster's initial members and their IDs from its flags, and
// compares URLs by the addresses that they resolve to. It is shared so that a starting member and a
// restore get the same IDs and error messages.
export {
  checkAdvertised,
  clusterIdOf,
  initialMembers,
  type InitialMembers,
  memberIdOf,
  namedMembers,
  parseInitialCluster,
  type Sha1,
} from "./initial-cluster.ts";
export { differenceOfUrls, type ResolveHost } from "./same-urls.ts";
