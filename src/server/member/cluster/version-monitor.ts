// Decides the cluster version (etcdserver's api/membership and version packages). The leader asks
// every member for its version, and proposes the lowest, or the target of a downgrade.
//
// A member with --quorate-hold-cluster-version reports the cluster version instead of its own. In a
// 3.5 cluster it reports 3.5.0, so no leader raises the version, whichever program and flags that
// leader runs. To end the hold, `endHold` proposes the new version directly, after which the member
// reports its real version again.
import { decodeUtf8, type Id64, id64Hex } from "../../../base/index.ts";
import { errors, EtcdError } from "../../../core/errors/index.ts";
import type { Cluster, Member as ClusterMember } from "../../../core/membership/index.ts";
import {
  encodeClusterVersionSetRequest,
  encodeDowngradeInfoSetRequest,
  makeClusterVersionSetRequest,
  makeDowngradeInfoSetRequest,
} from "../../../core/proto/index.ts";
import type { Log } from "../../../io/host/index.ts";
import type { AskPeer } from "../../../io/rafthttp/index.ts";
import { minClusterVersion } from "../../../release/index.ts";
import type { Owner } from "../turn/owner.ts";
import type { RaftLoop } from "../turn/raft-loop.ts";
import { isLessMinor, isOneMinorBelow, minorOf, minorText } from "./cluster-version.ts";

export interface VersionMonitorDeps {
  readonly memberId: Id64;
  readonly cluster: Cluster;
  readonly log: Log;
  readonly loop: RaftLoop;
  /** Undefined if there is no network. All members are then assumed to run our version. */
  readonly ask: AskPeer | undefined;
  readonly serverVersion: string;
  readonly holdsClusterVersion: boolean;
  readonly downgrade: () => { readonly enabled: boolean; readonly targetVersion: string };
}

/** A member's response at `/version`. */
interface VersionAnswer {
  readonly server: string;
  readonly cluster: string;
  /**
   * The version that it really runs, which is higher than `server` while it holds the cluster
   * version.
   */
  readonly running: string;
}

/** Each member's response, or undefined if it did not respond. */
type Versions = ReadonlyMap<Id64, VersionAnswer | undefined>;

/** The oldest cluster version that can be held. An older etcd cannot read the entries that we write. */
export const oldestHeldVersion = "3.5.0";

export class VersionMonitor {
  readonly #deps: VersionMonitorDeps;
  #isAsking = false;

  constructor(deps: VersionMonitorDeps) {
    this.#deps = deps;
  }

  /**
   * The version that --quorate-hold-cluster-version is keeping the cluster at, if it is in effect.
   */
  get heldVersion(): string | undefined {
    const { holdsClusterVersion, cluster, serverVersion, downgrade } = this.#deps;
    const { version } = cluster;
    // A downgrade ends when all members report its target version, so the hold is suspended
    // meanwhile.
    if (!holdsClusterVersion || version === undefined || downgrade().enabled) return undefined;
    const isHeld = !isLessMinor(version, oldestHeldVersion) && isLessMinor(version, serverVersion);
    return isHeld ? version : undefined;
  }

  /**
   * Raises the cluster version to ours, if every member responds and runs it. This works on any
   * member.
   */
  endHold(owner: Owner, done: (error: EtcdError | undefined) => void): void {
    const { serverVersion, downgrade } = this.#deps;
    this.#versions((versions) => {
      if (downgrade().enabled) return done(errors.downgradeInProcess());
      const isReady = [...versions.values()].every(
        (answer) => minorText(answer?.running ?? "") === minorText(serverVersion),
      );
      if (isReady) this.#propose(minorText(serverVersion), owner, done);
      else done(errors.holdStillNeeded());
    });
  }

  /**
   * Re-evaluates the cluster version if this member leads. Called periodically, and when its term
   * begins.
   */
  check(): void {
    const { loop, cluster, ask, memberId } = this.#deps;
    if (!loop.isLeader || this.#isAsking) return;
    const isAlone = cluster.members().every(({ id }) => id === memberId);
    if (ask === undefined || isAlone) return this.#decide(this.#own.server);
    this.#isAsking = true;
    this.#versions((versions) => {
      this.#isAsking = false;
      if (loop.isLeader) this.#decide(this.#lowest(versions));
    });
  }

  /**
   * Follows etcd's Monitor.decideClusterVersion. `lowest` is undefined if any member's version is
   * unknown.
   */
  #decide(lowest: string | undefined): void {
    const { cluster, log, downgrade } = this.#deps;
    const current = cluster.version;
    if (current === undefined) {
      return this.#propose(lowest === undefined ? minClusterVersion : minorText(lowest));
    }
    if (lowest === undefined) return;
    const { enabled, targetVersion } = downgrade();
    const now = minorOf(current);
    const least = minorOf(lowest);
    if (now === undefined || least === undefined) return;
    if (!enabled) {
      if (isLessMinor(current, lowest) && now.major === least.major) {
        this.#propose(minorText(lowest));
      }
      return;
    }
    const target = minorOf(targetVersion);
    if (target === undefined || minorText(targetVersion) === minorText(current)) return;
    if (!isOneMinorBelow(target, now) || !isOneMinorBelow(target, least)) {
      log.error("Cannot downgrade from cluster-version to downgrade-target", {
        "downgrade-target": targetVersion,
        "cluster-version": current,
      });
      log.error("Failed to monitor cluster version", { error: "invalid downgrade target" });
      return;
    }
    this.#propose(minorText(targetVersion));
  }

  #propose(
    version: string,
    owner: Owner = "upkeep",
    done?: (error: EtcdError | undefined) => void,
  ): void {
    const { cluster, log, loop } = this.#deps;
    const text = version.replace(/\.\d+$/, "");
    const from = cluster.version;
    if (from === version) return done?.(undefined);
    if (from === undefined) {
      log.info("setting up initial cluster version using v3 API", { "cluster-version": text });
    } else {
      const fields = { from: from.replace(/\.\d+$/, ""), to: text };
      log.info("updating cluster version using v3 API", fields);
    }
    const request = encodeClusterVersionSetRequest(makeClusterVersionSetRequest({ ver: version }));
    loop.propose(owner, "clusterVersionSet", request, (outcome) => {
      if (outcome instanceof EtcdError) {
        log.warn("failed to update cluster version", { error: outcome });
      } else log.info("cluster version is updated", { "cluster-version": text });
      done?.(outcome instanceof EtcdError ? outcome : undefined);
    });
  }

  /** Ends a downgrade once every member runs its target version. */
  cancelDowngradeWhenDone(): void {
    const { downgrade, log, loop } = this.#deps;
    const { enabled, targetVersion } = downgrade();
    if (!enabled || !loop.isLeader) return;
    this.#versions((versions) => {
      for (const [id, answer] of versions) {
        if (answer === undefined) return;
        const version = answer.running;
        if (minorText(version) === minorText(targetVersion)) continue;
        log.warn("remotes server has mismatching etcd version", {
          "remote-member-id": id64Hex(id),
          "current-server-version": minorText(version),
          "target-version": minorText(targetVersion),
        });
        return;
      }
      log.info("the cluster has been downgraded", { "cluster-version": targetVersion });
      const request = encodeDowngradeInfoSetRequest(makeDowngradeInfoSetRequest());
      loop.propose("upkeep", "downgradeInfoSet", request, (outcome) => {
        if (!(outcome instanceof EtcdError)) return;
        log.warn("failed to cancel downgrade", { error: outcome });
      });
    });
  }

  /** Asks every member for its version, and calls `done` when all have responded or failed. */
  #versions(done: (versions: Versions) => void): void {
    const { cluster, memberId, ask, log } = this.#deps;
    const versions = new Map<Id64, VersionAnswer | undefined>();
    const members = cluster.members();
    let left = members.length;
    const came = (id: Id64, version: VersionAnswer | undefined): void => {
      versions.set(id, version);
      left--;
      if (left === 0) done(versions);
    };
    for (const each of members) {
      if (each.id === memberId || ask === undefined) came(each.id, this.#own);
      else {
        askVersions(ask, each, log, this.#timeoutMs, (answer) => came(each.id, answer));
      }
    }
  }

  get #own(): VersionAnswer {
    const { serverVersion: running, cluster } = this.#deps;
    return { server: this.heldVersion ?? running, running, cluster: cluster.version ?? "" };
  }

  get #timeoutMs(): number {
    return this.#deps.loop.settings.requestTimeoutMs;
  }

  #lowest(versions: Versions): string | undefined {
    const { log, serverVersion } = this.#deps;
    let lowest: string | undefined;
    for (const [id, answer] of versions) {
      if (answer === undefined) return undefined;
      const version = answer.server;
      const fields = { "remote-member-id": id64Hex(id), "remote-member-version": version };
      if (minorOf(version) === undefined) {
        log.warn("failed to parse server version of remote member", fields);
        return undefined;
      }
      if (isLessMinor(serverVersion, version)) {
        const local = { "local-member-version": serverVersion };
        log.warn("leader found higher-versioned member", { ...local, ...fields });
      }
      if (lowest === undefined || isLessMinor(version, lowest)) lowest = version;
    }
    return lowest;
  }
}

/** Fetches a member's `/version`. Passes undefined to `done` if none of its URLs responds. */
export function askVersions(
  ask: AskPeer,
  member: ClusterMember,
  log: Log,
  timeoutMs: number,
  done: (versions: VersionAnswer | undefined) => void,
): void {
  const hex = id64Hex(member.id);
  const next = (at: number, error?: Error): void => {
    const base = member.peerUrls[at];
    if (base === undefined) {
      log.warn("failed to get version", { "remote-member-id": hex, ...(error && { error }) });
      return done(undefined);
    }
    const url = `${base}/version`;
    ask({ method: "GET", url, timeoutMs }, (answer) => {
      const fields = { address: url, "remote-member-id": hex };
      if (answer instanceof Error) {
        log.warn("failed to reach the peer URL", { ...fields, error: answer });
        return next(at + 1, answer);
      }
      const versions = versionsOf(answer.body);
      if (versions !== undefined) return done(versions);
      log.warn("failed to unmarshal response", fields);
      next(at + 1);
    });
  };
  next(0);
}

function versionsOf(body: Uint8Array): VersionAnswer | undefined {
  try {
    const parsed = JSON.parse(decodeUtf8(body) ?? "") as Record<string, unknown>;
    const text = (value: unknown): string => (typeof value === "string" ? value : "");
    const server = text(parsed["etcdserver"]);
    return {
      server,
      cluster: text(parsed["etcdcluster"]),
      running: text(parsed["running"]) || server,
    };
  } catch {
    return undefined;
  }
}
