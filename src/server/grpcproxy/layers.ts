// Stacks the layers between the clients and the channel to the cluster.
import { encodeUtf8 } from "../../base/index.ts";
import type { GrpcChannel } from "../../io/grpc-client/index.ts";
import type { Clock, Log } from "../../io/host/index.ts";
import type { ProxyFlags } from "./flags.ts";
import { Ordering } from "./kv/ordering.ts";
import { cached } from "./kv/range-cache.ts";
import { Leasing } from "./leasing/leasing.ts";
import type { ProxyMeters } from "./metrics.ts";
import { namespaced } from "./namespace.ts";
import type { Upstream } from "./upstream.ts";

interface Layers {
  /** Takes the calls of clients. */
  readonly outer: Upstream;
  /** Takes the proxy's own calls, which are in the namespace but not cached. */
  readonly inner: Upstream;
  readonly leasing: Leasing | undefined;
}

export function layersOn(
  channel: GrpcChannel,
  flags: Pick<ProxyFlags, "namespace" | "leasingPrefix" | "isOrdered">,
  deps: { readonly clock: Clock; readonly log: Log; readonly meters: ProxyMeters },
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
