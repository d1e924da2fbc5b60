// server/http: the plain HTTP endpoints for probes, dashboards and peers.
import type { RequestListener } from "../../io/http/index.ts";
import { authorsPeerPath } from "../extensions/authors/index.ts";
import type { EtcdMember } from "../member/index.ts";
import { debugVars, type ProcessVariables } from "./debug-vars.ts";
import { hashKv } from "./hash-kv.ts";
import { type HealthCounts, healthRoutes } from "./health.ts";
import { peerAuthors } from "./peer-authors.ts";
import { clusterRoutes, routeOf } from "./peer-cluster.ts";
import { leaseRoutes } from "./peer-lease.ts";
import { type Handler, onlyGet, replyJson, router } from "./reply.ts";

export { HealthCounts } from "./health.ts";
export type { ProcessVariables } from "./debug-vars.ts";
export { AccessController, setFields } from "./access.ts";

export { isProbeUrl, repairingHttp } from "./repairing.ts";
export { cleanPath, redirect } from "./redirect.ts";

export interface HttpOptions {
  readonly health: HealthCounts;
  /** Serves /metrics. */
  readonly metrics: RequestListener;
  readonly variables: ProcessVariables;
}

/** The paths of a client port. */
export const clientHttp = (member: EtcdMember, options: HttpOptions): RequestListener =>
  router(
    new Map([
      ["/version", onlyGet(version(member))],
      ["/debug/vars", onlyGet(debugVars(member, options.variables))],
      ...metricsRoutes(member, options),
    ]),
  );

/** The paths of a metrics port. */
export const metricsHttp = (member: EtcdMember, options: HttpOptions): RequestListener =>
  router(new Map(metricsRoutes(member, options)));

const metricsRoutes = (
  member: EtcdMember,
  { health, metrics }: HttpOptions,
): [string, Handler][] => [["/metrics", metrics], ...healthRoutes(member, health)];

/** The paths of a peer port that the raft transport does not handle. */
export const peerHttp = (member: EtcdMember): RequestListener =>
  router(
    new Map([
      ["/version", onlyGet(version(member, () => member.duties.versions.heldVersion))],
      ...clusterRoutes(member),
      ...leaseRoutes(member),
      ["/members/hashkv", hashKv(member)],
      [authorsPeerPath, peerAuthors(member)],
    ]),
    routeOf,
  );

/**
 * Serves /version. While the cluster version is held, peers are told that it is this member's own
 * version, which keeps any leader from raising it.
 */
const version =
  (member: EtcdMember, heldVersion?: () => string | undefined): Handler =>
  (_request, response) => {
    const { cluster, storageVersion, options } = member;
    const held = heldVersion?.();
    replyJson(
      response,
      JSON.stringify({
        etcdserver: held ?? options.serverVersion,
        etcdcluster: cluster.version ?? "not_decided",
        storage: storageVersion ?? "unknown",
        ...(held !== undefined && { running: options.serverVersion }),
      }),
    );
  };
