// server/member/start: how the first members of a cluster follow from its flags, for tools that make a
// member's files without one running. It promises the ids that a starting member would derive, and etcd's
// words for flags that will not do. Members themselves come through the door of server/member.
export { checkAdvertised, type InitialMembers, initialMembers } from "./initial-cluster.ts";
export type { ResolveHost } from "./same-urls.ts";
