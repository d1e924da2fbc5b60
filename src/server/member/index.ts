// server/member: one running member, which drives Raft, the log, the store and the database
// (docs/internals/member.md). It never uses sockets directly.
//
// The components in core are state machines without I/O, which do not know each other. `EtcdMember`
// loads them from the database, and connects them to the Raft loop (turn/raft-loop.ts). That loop
// runs in "turns": each one processes the messages and proposals that have arrived, applies what
// has been committed, and then delivers watch events and responses. Replicated state changes only
// in a turn.
//
// Nothing is acknowledged before it is synced to the log. The database is committed later, together
// with the index of the last entry that it contains, so a restart applies the log from there. A
// disk failure or a failed assertion stops the member.
export {
  type BackendCopy,
  type BackendDone,
  type BackendHost,
  type Digest,
  type DurableBackend,
  type DatabaseFile,
  type ReceivedReader,
} from "./backend-host.ts";
export type { Booted } from "./booted.ts";
export type { CatchUpSizes } from "./catch-up/sizes.ts";
export type { ClusterOrigin, JoinedCluster } from "./cluster/origin.ts";
export { logDefragmenting, sizeFields } from "../../io/backend/index.ts";
export { hashAt, hashingAt, hashingBackend } from "./upkeep/hashing.ts";
export type { Credentials, PasswordDone } from "./credentials.ts";
export {
  checkAdvertised,
  memberIdOf,
  namedMembers,
  parseInitialCluster,
  type Sha1,
} from "../../io/initial-cluster/index.ts";
export type { LeaseTime } from "./leases/lease-service.ts";
export { isLessMinor, isOneMinorBelow, minorOf, minorText } from "./cluster/cluster-version.ts";
export type { ResolveHost } from "../../io/initial-cluster/index.ts";
export { SnapshotPace } from "./snapshot/snapshot-pace.ts";
export { LongReads } from "./long-reads.ts";
export { probeRead } from "./probe-read.ts";
export type { PeerTransport } from "./cluster/peers.ts";
export { type Settled } from "./turn/raft-loop.ts";
export type { AnswerSize } from "./turn/answer-text.ts";
export { type KindSeconds } from "./turn/meters.ts";
export { messageText } from "./turn/request-text.ts";
export { SlowRequestSampler } from "./turn/slow-request-sampler.ts";
export { EtcdMember } from "./etcd-member.ts";
export type { MemberState } from "./member-state.ts";
export type { ServerOptions, MemberDeps } from "./member-deps.ts";
export { requestTimeoutMs } from "./raft-setup.ts";
export { type DamagedPart, DamageError } from "./damage-error.ts";
export type { HashAnswer, PeerHash } from "./upkeep/corruption.ts";
export { peerHashes } from "./upkeep/peer-hashes.ts";
export { answerRenewalBatch, renewalBatchPath } from "./leases/renewal-batches.ts";
export type { OwningCall } from "./turn/owner.ts";
export type { Proposal, ProposalKind } from "./turn/proposal.ts";
export type { ChangeRequest } from "./cluster/membership-changes.ts";
export { FullDiskExit, fullDiskRefusal } from "./upkeep/full-disk.ts";
export { askOthersSpace, type OthersSpace, spacePeerPath } from "./upkeep/peers-space.ts";
export { correctMembers } from "./snapshot/old-members.ts";
export { askVersions, oldestHeldVersion } from "./cluster/version-monitor.ts";
export type { ProviderTokens, TokenCaller } from "./credentials.ts";
