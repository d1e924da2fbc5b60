// core/membership: the members of the cluster, with their IDs and URLs as in etcd's records. They
// change only when an entry is applied. Counting votes is left to core/raft.
export { Cluster, type MembershipChange } from "./cluster.ts";
export {
  type ConfChangeContext,
  encodeConfChangeContext,
  encodeMember,
  type Member,
  memberJson,
  membersText,
  parseConfChangeContext,
  parseMembers,
  parseWithIds,
  quorumOf,
} from "./member.ts";
