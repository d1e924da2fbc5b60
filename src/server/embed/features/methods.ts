// The methods that a member serves: etcd's services, within the audit log, the traffic accounts and tracing.
import type { ByteAccount } from "../../../io/byte-account/index.ts";
import type { MethodHandler } from "../../../io/grpc/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import { type ServiceOptions, type Services, services } from "../../rpc/index.ts";
import { openAudit } from "./audit.ts";
import { openAccount } from "./request-memory.ts";
import { traced } from "./tracing.ts";
import { openTraffic, type TrafficHost } from "./traffic.ts";

export interface ServedMethods {
  /** The services as the member's own parts call them. */
  readonly served: Services;
  /** The same as clients call them. */
  readonly methods: ReadonlyMap<string, MethodHandler>;
  readonly account: ByteAccount;
  readonly closeMethods: () => Promise<unknown>;
}

export async function openMethods(
  deps: TrafficHost,
  member: EtcdMember,
  options: Pick<ServiceOptions, "sha256" | "watchFailpoints" | "timeline">,
): Promise<ServedMethods> {
  const { config, run } = deps;
  const audit = run.owned(await openAudit(deps, member));
  const account = openAccount(config, deps.host.clock, deps.log);
  const { traffic, close } = run.owned(await openTraffic(deps, member, account));
  const served = services(member, {
    ...config,
    ...audit,
    ...options,
    account,
    quotas: traffic.quotas,
    watcherUsage: (call, key) => traffic.watcherFlow(call, key),
  });
  const { methods, endTraces } = await traced(traffic.wrap(served.methods), config.tracing, deps);
  run.own(endTraces);
  const closeMethods = (): Promise<unknown> => {
    close();
    return Promise.all([endTraces(), audit.close()]);
  };
  return { served, methods, account, closeMethods };
}
