// Puts the real services, scheduler, byte account and traffic accounts on a simulated member.
import { createHash } from "node:crypto";
import type { RandomSource } from "../../src/base/index.ts";
import type { RecordLoader } from "../../src/core/mvcc/index.ts";
import { ByteAccount } from "../../src/io/byte-account/index.ts";
import { DeadlineWheel } from "../../src/io/grpc/deadline-wheel.ts";
import { KeptRequests } from "../../src/io/grpc/kept-requests.ts";
import type { Scheduler } from "../../src/server/extensions/load/index.ts";
import type { EtcdMember } from "../../src/server/member/index.ts";
import { services } from "../../src/server/rpc/index.ts";
import { TrafficAccounts } from "../../src/server/extensions/traffic/index.ts";
import type { Served } from "./link.ts";

export function serve(server: EtcdMember, budgetBytes: number): Served & { scheduler: Scheduler } {
  const { clock, options } = server;
  const account = new ByteAccount({ clock, budgetBytes });
  const traffic = new TrafficAccounts({
    member: server,
    account,
    cpuMs: () => 0,
    activeMs: () => 0,
  });
  const { methods, scheduler } = services(server, {
    maxTxnOps: 128,
    maxRequestBytes: options.maxRequestBytes,
    sha256: () => createHash("sha256"),
    account,
    watcherUsage: (call, key) => traffic.watcherFlow(call, key),
  });
  const host: Served["host"] = {
    methods: traffic.wrap(methods),
    methodCounts: undefined,
    maxReceiveBytes: 2 * options.maxRequestBytes,
    deadlines: new DeadlineWheel(clock),
    counts: { callsStarted: 0, messageBytesReceived: 0, messageBytesSent: 0 },
    gunzip: undefined,
    intercept: undefined,
    slowCalls: undefined,
    kept: new KeptRequests(),
    nowMs: () => clock.nowMs(),
    onFault: (_call, error) => {
      throw error;
    },
    isShortLived: () => true,
  };
  return { clock, account, host, scheduler };
}

/** Makes one read in four meet a cold page, which takes up to 3 ms to load. */
export function coolPages({ store, clock }: EtcdMember, random: RandomSource): void {
  let hasMissed = false;
  const isLoaded = (read: () => void): boolean => {
    if (random.below(4) === 0) return false;
    read();
    return true;
  };
  const loader: RecordLoader = {
    isLoaded,
    prefetcher: () => ({ whenLoaded: (_next, go) => void clock.after(random.below(4), go) }),
    attempt: (read) => !(hasMissed = !isLoaded(read)),
    whenLoaded(go) {
      const mustLoad = hasMissed;
      hasMissed = false;
      if (mustLoad) clock.after(random.below(4), go);
      else go();
    },
  };
  Object.defineProperty(store, "loader", { value: loader, configurable: true });
}
