import type { MethodHandler } from "../../../io/grpc/index.ts";
import type { Host, Log } from "../../../io/host/index.ts";
import type { TracingOptions } from "../../tracing/index.ts";

type Methods = ReadonlyMap<string, MethodHandler>;

export interface TracedMethods {
  readonly methods: Methods;
  readonly endTraces: () => Promise<void>;
}

/** Wraps the methods in spans if tracing is enabled. Its code is loaded only then. */
export async function traced(
  methods: Methods,
  options: TracingOptions | undefined,
  { host, log }: { readonly host: Host; readonly log: Log },
): Promise<TracedMethods> {
  if (options === undefined) return { methods, endTraces: () => Promise.resolve() };
  const { CallTracing } = await import("../../tracing/index.ts");
  const tracing = new CallTracing(options, { ...host, log, environment: process.env });
  log.debug("distributed tracing enabled", {
    address: options.address,
    "service-name": options.serviceName,
    "service-instance-id": options.instanceId,
    "sampling-rate": options.samplesPerMillion,
  });
  return { methods: tracing.wrap(methods), endTraces: () => tracing.close() };
}
