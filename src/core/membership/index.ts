// core/membership: the members of the cluster, with ids and URLs as in etcd's records. Only applied
// entries change them. Counting votes is raft's job.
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
