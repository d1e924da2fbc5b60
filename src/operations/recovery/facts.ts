// What a recovery is decided from: the operator's request, and what was observed. All of it is plain data.
import type { Moment, TimelineReport } from "../../backup/index.ts";
import type { Observed } from "../../base/index.ts";
import type { Member } from "../../core/membership/index.ts";
import type { Lineage } from "../../server/autopilot/index.ts";
import { type DataPaths, lineageAt, type Peer, type Peers } from "../machine/index.ts";

interface CommonRequest {
  /** When the command began. */
  readonly nowMs: number;
  /** --again: do the work even if it appears to be done. */
  readonly isAgain: boolean;
  readonly acceptsLoss: boolean;
}

export interface DiskRequest extends CommonRequest {
  readonly kind: "disk";
}

export interface QuorumRequest extends CommonRequest {
  readonly kind: "quorum";
  readonly lost: readonly string[];
}

export interface RestoreRequest extends CommonRequest {
  readonly kind: "restore";
  readonly lost: readonly string[];
  /** The command with the flags that choose what to restore, as they were typed. */
  readonly command: string;
  readonly at: Moment;
  /** Empty if the operator named none. */
  readonly timeline: string;
  /** Without the autopilot, the bump that the first member has chosen. */
  readonly bump: number | undefined;
  /** The flags that the other members must repeat: --users, and those of the backup storage. */
  readonly sharedFlags: readonly string[];
}

export type Request = DiskRequest | QuorumRequest | RestoreRequest;

/** What one run of `recover restore` chose. */
export interface RestoreChoice {
  readonly command: string;
  readonly begunMs: number;
  readonly timeline: string;
  readonly at: Moment;
  readonly revision: number;
  readonly bump: number;
  /** The state of the backup and of the member's data at that time. The choice expires when they change. */
  readonly backupState: string;
  readonly clusterIds: readonly string[];
  readonly ownRevision: number;
}

/** A force that has begun. */
export interface ForceRecord {
  readonly begunMs: number;
  readonly otherIds: readonly string[];
  /** The forced process has not been stopped yet. Only the autopilot reports that it runs with the flag. */
  readonly isRestartDue?: boolean;
  /**
   * What the member reported before it was stopped, with ids in hex. Without the autopilot, it may
   * not report that again until it has a quorum. This no longer applies once the force is done, or
   * the database has a later revision.
   */
  readonly before?: {
    readonly revision: number;
    readonly commitIndex: number | undefined;
    readonly members: readonly (Omit<Member, "id"> & { readonly id: string })[];
  };
}

export interface OwnData {
  readonly lineage: Lineage;
  /** The revision of the database. The log may have later ones. */
  readonly revision: Observed<number>;
  /** The restore that created these files, and whether a member has opened them since. */
  readonly restored?: (RestoreChoice & { readonly hasStarted: boolean }) | undefined;
  readonly force?: ForceRecord | undefined;
}

export interface Backup {
  readonly timelines: readonly TimelineReport[];
  /**
   * True if these members' timeline is still growing while some of them are silent, which proves
   * that they serve. An idle cluster gives no such proof.
   */
  readonly isWrittenElsewhere: boolean;
  /** Only read for a restore. */
  readonly target?: Target | undefined;
}

/** The moment that a restore would go to. */
export interface Target {
  readonly timeline: TimelineReport;
  readonly revision: number;
  readonly text: string;
  readonly warning: string | undefined;
  /** Raises the revision above every revision that a client may have seen. */
  readonly bump: number;
  /** What runs at the addresses that this cluster had before, according to the backup. */
  readonly formerPeers: readonly Peer[];
}

export interface Facts extends Peers {
  readonly hasAutopilot: boolean;
  /** --quorate-autopilot-rejoin: the member is admitted even if the others have dropped its name. */
  readonly rejoins?: boolean;
  /** This member's advertised peer URLs, and those of all members of its --initial-cluster. */
  readonly ownUrls: readonly string[];
  readonly listedUrls: readonly string[];
  /** A peer URL that the member must listen on, although this machine does not have its address. */
  readonly foreignUrl?: string | undefined;
  readonly paths: DataPaths;
  /** The operator has put --force-new-cluster into the settings. */
  readonly hasForceFlag: boolean;
  /** An interrupted run had left flags in the settings when this run began. */
  readonly hadAddedFlags: boolean;
  /** The member has a directory, which need not hold a database. */
  readonly hasFiles: boolean;
  readonly data: Observed<OwnData>;
  /** The choice of a restore that did not get as far as replacing the data. */
  readonly pendingRestore: RestoreChoice | undefined;
  /** Undefined until a decision asks for it, and absent if the member has no backup. */
  readonly backup?: Observed<Backup> | undefined;
}

export const ownData = ({ data }: Facts): OwnData | undefined =>
  data.state === "known" ? data.value : undefined;

export const ownLineage = (facts: Facts): Lineage | undefined =>
  lineageAt(facts.self) ?? ownData(facts)?.lineage;

export function ownRevision({ self, data }: Facts): Observed<number> {
  if (self.kind === "running") return { state: "known", value: self.revision };
  if (self.kind === "empty") return { state: "absent" };
  return data.state === "known" ? data.value.revision : data;
}

/** The highest revision that this member is known to hold, or 0. */
export function knownRevision(facts: Facts): number {
  const revision = ownRevision(facts);
  return revision.state === "known" ? revision.value : 0;
}
