// Assembles the methods that a member serves: etcd's services, wrapped in the audit log, traffic
// accounting and tracing.
import { errorText, redactLogins } from "../../../base/index.ts";
import type { ByteAccount } from "../../../io/byte-account/index.ts";
import type { MethodHandler } from "../../../io/grpc/index.ts";
import type { SignOn } from "../../extensions/sign-on/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import { counter } from "../../metrics/index.ts";
import { type ServiceOptions, type Services, services } from "../../rpc/index.ts";
import type { TracingOptions } from "../../tracing/index.ts";
import { openAccount, openTraffic, type TrafficHost } from "./traffic.ts";

export interface ServedMethods {
  /** The services as the member's own parts call them. */
  readonly served: Services;
  /** The methods for clients, with traffic accounting and tracing added. */
  readonly methods: ReadonlyMap<string, MethodHandler>;
  readonly account: ByteAccount;
  readonly closeMethods: () => Promise<unknown>;
}

export async function openMethods(
  deps: TrafficHost & { readonly signOn: SignOn | undefined },
  member: EtcdMember,
  options: Pick<ServiceOptions, "sha256" | "watchFailpoints" | "timeline">,
): Promise<ServedMethods> {
  const { config, run, signOn } = deps;
  const audit = run.closeOnAbort(await openAudit(deps, member));
  const account = openAccount(config, deps.host.clock, deps.log);
  const { traffic, close } = run.closeOnAbort(await openTraffic(deps, member, account));
  const served = services(member, {
    ...config,
    // Tokens are verified inside the audit log and the traffic accounting, so that both see refusals.
    wrap: (path, handler) => {
      const verified = signOn?.gate.before(path, handler) ?? handler;
      return audit.wrap?.(path, verified) ?? verified;
    },
    ...options,
    account,
    quotas: traffic.quotas,
    watcherUsage: (call, key) => traffic.watcherFlow(call, key),
  });
  const accounted = new Map(traffic.wrap(served.methods));
  for (const [path, handler] of accounted) {
    // The traffic accounting adds a method of its own.
    if (signOn !== undefined && !served.methods.has(path)) {
      accounted.set(path, signOn.gate.before(path, handler));
    }
  }
  const { methods, endTraces } = await traced(accounted, config.tracing, deps);
  run.onAbort(endTraces);
  const closeMethods = (): Promise<unknown> => {
    close();
    return Promise.all([endTraces(), audit.close()]);
  };
  return { served, methods, account, closeMethods };
}

interface Audit extends Pick<ServiceOptions, "wrap"> {
  close(): Promise<void>;
}

/** Without --quorate-audit-log nothing is loaded and no method is wrapped. */
async function openAudit(
  { config, run, metrics }: TrafficHost,
  member: EtcdMember,
): Promise<Audit> {
  if (config.audit === undefined) return { close: () => Promise.resolve() };
  const { AuditLog } = await import("../../extensions/audit/index.ts");
  const file = await run.outside.audit(config.audit);
  try {
    await file.open();
    const audit = new AuditLog(member, file);
    member.leases.observeExpiries((id) => audit.expiring(id));
    const dropped = counter(
      "quorate_audit_dropped_lines_total",
      "Number of audit log lines that were dropped.",
    );
    metrics.registry.addValue(dropped, () => file.dropped);
    return { wrap: (path, handler) => audit.wrap(path, handler), close: () => file.close() };
  } catch (error) {
    await file.close();
    throw new Error(`--quorate-audit-log needs a writable file: ${errorText(error)}`, {
      cause: error,
    });
  }
}

type Methods = ReadonlyMap<string, MethodHandler>;

/** Wraps the methods in spans if tracing is enabled. The tracing code is loaded only then. */
async function traced(
  methods: Methods,
  options: TracingOptions | undefined,
  { host, log }: TrafficHost,
): Promise<{ methods: Methods; endTraces: () => Promise<void> }> {
  if (options === undefined) return { methods, endTraces: () => Promise.resolve() };
  const { CallTracing } = await import("../../tracing/index.ts");
  const tracing = new CallTracing(options, { ...host, log, environment: process.env });
  log.debug("distributed tracing enabled", {
    address: redactLogins(options.address),
    "service-name": options.serviceName,
    "service-instance-id": options.instanceId,
    "sampling-rate": options.samplesPerMillion,
  });
  return { methods: tracing.wrap(methods), endTraces: () => tracing.close() };
}
