// The flags of distributed tracing.
import type { TracingOptions } from "../tracing/index.ts";

const samplesMax = 1_000_000;

/** Reads --enable-distributed-tracing and its related flags. Throws with etcd's text. */
export function readTracing(text: (name: string) => string): TracingOptions | undefined {
  if (text("enable-distributed-tracing") !== "true") return undefined;
  const samplesPerMillion = Number(text("distributed-tracing-sampling-rate"));
  const refuse = (why: string): never => {
    throw new Error(`distributed tracing configurition is not valid: (${why})`);
  };
  if (samplesPerMillion < 0) refuse("tracing sampling rate must be positive");
  if (samplesPerMillion > samplesMax) {
    refuse(`tracing sampling rate must be less than ${samplesMax}`);
  }
  return {
    address: text("distributed-tracing-address"),
    serviceName: text("distributed-tracing-service-name"),
    instanceId: text("distributed-tracing-instance-id"),
    samplesPerMillion,
  };
}
