// What the client publishes on node:diagnostics_channel.
import { channel, tracingChannel } from "node:diagnostics_channel";

/** The context of the tracing channel `quorate:client:call`. */
export interface CallTrace {
  /** The gRPC method, such as `/etcdserverpb.KV/Put`. */
  readonly path: string;
  /** Set when the call has failed. */
  error?: unknown;
}

const calls = tracingChannel("quorate:client:call");

export const channels = {
  attemptFailed: channel("quorate:client:attempt-failed"),
  state: channel("quorate:client:state"),
  leaseLost: channel("quorate:client:lease-lost"),
} as const;

export function traceCall<Response>(
  path: string,
  call: () => Promise<Response>,
): Promise<Response> {
  if (calls.hasSubscribers === false) return call();
  const trace: CallTrace = { path };
  return calls.tracePromise(call, trace) as Promise<Response>;
}
