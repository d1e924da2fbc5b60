// Resolves peers' host names. DNS may list a member only some time after its start, as in Kubernetes, so a
// lookup is retried every second for 30 seconds (pkg/netutil's resolveURL).
import { setTimeout as pause } from "node:timers/promises";
import { lookupOne } from "../../../io/dns/index.ts";
import type { Log } from "../../../io/host/index.ts";
import { nodeClock } from "../../../io/host/node/index.ts";
import type { ResolveHost } from "../../member/index.ts";

const waitMsMax = 30_000;
const retryMs = 1000;

export function hostResolver(log: Log): ResolveHost {
  const endMs = nodeClock.nowMs() + waitMsMax;
  return async (host, url) => {
    for (;;) {
      try {
        const address = await lookupOne(host);
        log.info("resolved URL Host", { url, host, "resolved-addr": address });
        return address;
      } catch (error) {
        log.warn("failed to resolve URL Host", { url, host, "retry-interval": "1s", error });
        if (nodeClock.nowMs() + retryMs > endMs) throw error;
        await pause(retryMs);
      }
    }
  };
}
