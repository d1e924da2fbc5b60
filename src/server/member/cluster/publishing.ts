// Every member tells the cluster its name and client URLs when it starts (EtcdServer.publishV3).
import { type Id64, id64Hex } from "../../../base/index.ts";
import { EtcdError } from "../../../core/errors/index.ts";
import {
  encodeClusterMemberAttrSetRequest,
  makeAttributes,
  makeClusterMemberAttrSetRequest,
} from "../../../core/proto/index.ts";
import type { Cluster } from "../../../core/membership/index.ts";
import { type Clock, every, type Log } from "../../../io/host/index.ts";
import type { RaftLoop } from "../turn/raft-loop.ts";

export interface PublishingDeps {
  readonly loop: RaftLoop;
  readonly cluster: Cluster;
  readonly clusterId: Id64;
  readonly clock: Clock;
  readonly log: Log;
  readonly name: string;
  readonly clientUrls: readonly string[];
}

const retryMs = 500;
/**
 * A proposal is repeated after this many election timeouts with a leader. A member that starts slowly
 * finds streams in its accept queue whose peers have given up, and loses what it sends on them.
 */
const repeatAfterElections = 2;

export interface Publishing {
  /**
   * Must be called after a snapshot is installed. It may include our entry, which is then never
   * applied here.
   */
  readonly snapshotInstalled: () => void;
}

/**
 * Proposes this member's attributes until that succeeds or the member stops. Calls `done` once, on
 * success.
 */
export function publish(deps: PublishingDeps, done: () => void): Publishing {
  const { loop, cluster, clock, log, name, clientUrls } = deps;
  const { id, requestTimeoutMs, electionMs } = loop.settings;
  const request = makeClusterMemberAttrSetRequest({
    memberID: id,
    memberAttributes: makeAttributes({ name, clientUrls: [...clientUrls] }),
  });
  const bytes = encodeClusterMemberAttrSetRequest(request);
  let isPublished = false;
  let attempts = 0;
  let checksWithLeader = 0;
  const published = (): void => {
    isPublished = true;
    log.info("published local member to cluster through raft", {
      "local-member-id": id64Hex(id),
      "local-member-attributes": `{Name:${name} ClientURLs:[${clientUrls.join(" ")}]}`,
      "cluster-id": id64Hex(deps.clusterId),
      "publish-timeout": `${requestTimeoutMs / 1000}s`,
    });
    done();
  };
  const attempt = (): void => {
    if (isPublished) return;
    const number = ++attempts;
    checksWithLeader = 0;
    loop.propose("upkeep", "clusterMemberAttrSet", bytes, (outcome) => {
      if (loop.isStopped || isPublished) return;
      if (outcome instanceof EtcdError) {
        log.warn("failed to publish local member to cluster through raft", { error: outcome });
        // An overloaded member rejects the proposal synchronously, so retrying without a pause
        // would never return.
        if (number === attempts) clock.after(retryMs, attempt);
        return;
      }
      published();
    });
  };
  const stopChecking = every(clock, electionMs, () => {
    if (isPublished || loop.isStopped) stopChecking();
    else if (loop.lead !== 0n && ++checksWithLeader > repeatAfterElections) attempt();
  });
  attempt();
  return {
    snapshotInstalled: () => {
      const known = cluster.member(id);
      if (isPublished || known?.name !== name) return;
      if (String(known.clientUrls) === String(clientUrls)) published();
    },
  };
}
