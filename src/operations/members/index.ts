// operations/members: lists the members of a cluster with the status of each. It needs no quorum.
export { memberPatienceMs, nameOf, type SeenMember, seenMembers } from "./members.ts";
