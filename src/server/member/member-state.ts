// The view of a member that its components depend on, so that they need not import `EtcdMember`.
import type { Id64 } from "../../base/index.ts";
import type { Alarms } from "../../core/apply/index.ts";
import type { AuthStore } from "../../core/auth/index.ts";
import type { Lessor } from "../../core/lease/index.ts";
import type { Cluster } from "../../core/membership/index.ts";
import type { Store } from "../../core/mvcc/index.ts";
import type { RawNode } from "../../core/raft/index.ts";
import type { Clock, Log } from "../../io/host/index.ts";
import type { BackendHost } from "./backend-host.ts";
import type { LongReads } from "./long-reads.ts";
import type { MemberDatabase } from "./member-database.ts";
import type { RaftLoop } from "./turn/raft-loop.ts";
import type { Peers } from "./cluster/peers.ts";
import type { ServerOptions } from "./member-deps.ts";

interface FullDisk {
  /** Whether the log or the database lacks space. */
  readonly isFull: boolean;
  refusesWrites(): boolean;
}

export interface MemberState {
  readonly options: ServerOptions;
  readonly log: Log;
  readonly clock: Clock;
  readonly memberId: Id64;
  readonly clusterId: Id64;
  /** A snapshot replaces it, and with it `store`, `backend` and `longReads`. Read them at each use. */
  readonly database: MemberDatabase;
  readonly store: Store;
  readonly backend: BackendHost;
  /**
   * For a read that pauses, during which a snapshot may replace `store`. `longReads.hold` gives the
   * read the current store, and keeps that store's file open for it.
   */
  readonly longReads: LongReads;
  readonly lessor: Lessor;
  readonly cluster: Cluster;
  readonly alarms: Alarms;
  readonly auth: AuthStore;
  readonly loop: RaftLoop;
  /** Only the raft loop steps it. Others read its status or ask for a leadership transfer. */
  readonly raft: RawNode;
  /**
   * The connections to the other members. Undefined only in tests and simulations that give the
   * member no transport. A real member has one even if it is alone.
   */
  readonly peers: Peers | undefined;
  readonly fullDisk: FullDisk;
  /** Whether a write of this size would exceed the quota. */
  isOverQuota(bytes: number): boolean;
  /** Whether a downgrade is under way, and to which version. */
  downgradeInfo(): { enabled: boolean; targetVersion: string };
}
