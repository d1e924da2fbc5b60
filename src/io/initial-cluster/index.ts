// io/initial-cluster: derives a cluster's first members and ids from its flags, and compares URLs by
// what they resolve to. A starting member and a restore get the same ids and error texts.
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
