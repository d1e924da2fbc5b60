// The settings and interfaces that a repair needs.
import type { Member } from "../../../core/membership/index.ts";
import type { Host, Log } from "../../../io/host/index.ts";
import type { RaftPort } from "../../../io/rafthttp/index.ts";
import type { PeerTransport } from "../../member/index.ts";

export interface HealingOptions extends Host {
  readonly log: Log;
  /** The folder `member` of the data directory. */
  readonly directory: string;
  readonly walDirectory: string;
  /** The size of a new log file, where it is not etcd's. */
  readonly segmentBytes?: number;
  readonly heartbeatMs: number;
  readonly electionMs: number;
  /** Whether a repair may begin. A repair that has moved files is finished either way. */
  readonly isEnabled: boolean;
  readonly forceNewCluster: boolean;
  /** Whether the member has backup flags. It decides which restore command the log advises. */
  readonly hasBackup?: boolean;
}

/** Gets the member list from one peer; undefined when the peer gives none. */
export type AskMembers = (
  peer: Member,
  done: (members: readonly Member[] | undefined) => void,
) => void;

/** How a damaged member reaches its peers while it does not run. */
export interface RepairLink {
  readonly connect: (port: RaftPort) => PeerTransport;
  /** The list is linearizable. */
  readonly askMembers: AskMembers;
}
