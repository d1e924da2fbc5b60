// The proxy's targets: the endpoints it was given, or the members of the cluster they belong to.
import { encodeUtf8, tryParseEndpoint } from "../../base/index.ts";
import { decodeMemberListResponse, encodeMemberListRequest } from "../../core/proto/index.ts";
import type { ByteAccount } from "../../io/byte-account/index.ts";
import type { Clock, Log } from "../../io/host/index.ts";
import type { GrpcChannel } from "../../io/grpc-client/index.ts";
import type { ProxyFlags } from "./flags.ts";
import { Ordering } from "./kv/ordering.ts";
import { cached } from "./kv/range-cache.ts";
import { Leasing } from "./leasing/leasing.ts";
import type { ProxyMeters } from "./metrics.ts";
import { namespaced } from "./namespace.ts";
import { callMethod, type Upstream } from "./upstream.ts";

const memberList = "/etcdserverpb.Cluster/MemberList";
const syncTimeoutMs = 5_000;

/** Replaces the endpoints with the cluster's current members (clientv3's Sync). */
export async function syncEndpoints(channel: GrpcChannel, log: Log): Promise<void> {
  const request = encodeMemberListRequest({ linearizable: true });
  try {
    const call = { path: memberList, timeoutMs: syncTimeoutMs } as const;
    const { members } = decodeMemberListResponse(await callMethod(channel, call, request));
    const endpoints = members
      .filter(({ name, isLearner }) => name !== "" && !isLearner)
      .flatMap(({ clientURLs }) => clientURLs)
      .flatMap((url) => tryParseEndpoint(url) ?? []);
    const found = endpoints.map(({ text }) => text);
    const known = channel.endpoints.map(({ text }) => text);
    if (found.length === 0 || found.join() === known.join()) return;
    channel.setEndpoints(endpoints);
    log.info("updated the endpoints from the cluster's member list", { endpoints: found });
  } catch (error) {
    log.warn("Auto sync endpoints failed.", { error });
  }
}

interface Layers {
  /** Takes the calls of clients. */
  readonly outer: Upstream;
  /** Takes the proxy's own calls, which are in the namespace but not cached. */
  readonly inner: Upstream;
  readonly leasing: Leasing | undefined;
}

/** Stacks the layers between the clients and the channel to the cluster. */
export function layersOn(
  channel: GrpcChannel,
  flags: Pick<ProxyFlags, "namespace" | "leasingPrefix" | "isOrdered">,
  deps: {
    readonly clock: Clock;
    readonly log: Log;
    readonly meters: ProxyMeters;
    readonly account: ByteAccount;
  },
): Layers {
  const ordering = flags.isOrdered ? new Ordering(channel, deps.clock, deps.meters) : undefined;
  const revisionMin = (): number => ordering?.revision ?? 0;
  const ordered = ordering?.upstream ?? channel;
  const inner = flags.namespace === "" ? ordered : namespaced(ordered, encodeUtf8(flags.namespace));
  const prefix = encodeUtf8(flags.leasingPrefix);
  const leasing =
    prefix.length === 0
      ? undefined
      : new Leasing({ ...deps, upstream: inner, prefix, revisionMin });
  return { outer: cached(leasing?.upstream ?? inner, { ...deps, revisionMin }), inner, leasing };
}
