// The settings and interfaces that the autopilot needs, and the times that follow from them.
import type { Host, Log } from "../../../io/host/index.ts";
import type { Sha1 } from "../../member/index.ts";

export interface AutopilotSettings {
  /** How many listed members vote. The others are spares. 0 for all. */
  readonly voters: number;
  /** How long a voter must be silent before a spare replaces it. */
  readonly deadAfterMs: number;
  /** This member is wanted whenever its own list names it, also after the others dropped its name. */
  readonly rejoins: boolean;
  /** How long a member that is told to stop waits until the cluster can do without it. */
  readonly stopTimeoutMs: number;
  /** An operator declares that the members recorded at these peer URLs have moved. */
  readonly movedFrom?: readonly string[];
}

export interface Rules extends AutopilotSettings {
  readonly electionMs: number;
  readonly maxLearners: number;
  /** False with --initial-cluster-state=existing. */
  readonly mayBootstrap: boolean;
}

export interface AutopilotOptions extends Host, Rules {
  readonly log: Log;
  readonly sha1: Sha1;
  /** The folder `member` of the data directory. */
  readonly directory: string;
  readonly walDirectory: string;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly initialCluster: string;
  readonly token: string;
  /** Whether --force-new-cluster is given. `Autopilot.forces` says whether it takes effect. */
  readonly forceNewCluster: boolean;
  /** The member is a pod of the Helm chart, so advice names the chart's steps instead of flags. */
  readonly isInChart?: boolean;
}

/** Durations, in election timeouts. */
export const timeouts = {
  /** The interval between two polls of one address. */
  poll: 0.5,
  answer: 2,
  /**
   * A member listens this long for a running cluster, before it bootstraps or forces one, or stops.
   */
  listen: 2,
  /** A learner keeps up this long before it is promoted. */
  stable: 2,
  /** A member that was dropped from the list, or a learner, is silent this long before it is removed. */
  gone: 5,
  /** A member that has drained its clients waits this long for its removal. It is longer than `gone`. */
  removal: 10,
  /**
   * A member that is told to stop does not wait if it has had no leader for this long, because
   * there is no quorum to protect.
   */
  leaderless: 10,
  /** An address is polled for this long after its last request to us. */
  caller: 10,
  /** A wait is logged when it has lasted this long. */
  notice: 3,
} as const;
